#ifndef BACKTAB_OWN_GETDATE_R
#ifdef __cplusplus
inline namespace __backtab {
#endif
int getdate_r(const char *, struct tm *);
#ifdef __cplusplus
}
#endif
#endif
