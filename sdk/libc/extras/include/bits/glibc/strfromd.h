#ifndef BACKTAB_OWN_STRFROMD
#ifdef __cplusplus
inline namespace __backtab {
#endif
int strfromd(char *, size_t, const char *, double);
int strfromf(char *, size_t, const char *, float);
int strfroml(char *, size_t, const char *, long double);
#ifdef __cplusplus
}
#endif
#endif
