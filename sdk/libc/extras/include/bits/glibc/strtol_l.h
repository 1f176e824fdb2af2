#ifndef BACKTAB_OWN_STRTOL_L
#ifdef __cplusplus
inline namespace __backtab {
#endif
long strtol_l(const char *, char **, int, struct __locale_struct *);
unsigned long strtoul_l(const char *, char **, int, struct __locale_struct *);
long long strtoll_l(const char *, char **, int, struct __locale_struct *);
unsigned long long strtoull_l(const char *, char **, int, struct __locale_struct *);
#ifdef __cplusplus
}
#endif
#endif
