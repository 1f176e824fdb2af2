#ifndef BACKTAB_OWN_STRPTIME_L
#ifdef __cplusplus
inline namespace __backtab {
#endif
char *strptime_l(const char *, const char *, struct tm *, locale_t);
#ifdef __cplusplus
}
#endif
#endif
