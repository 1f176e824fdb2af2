#ifndef BACKTAB_OWN_TOTALORDER
#ifdef __cplusplus
inline namespace __backtab {
#endif
int totalorder(const double *, const double *);
int totalorderf(const float *, const float *);
int totalorderl(const long double *, const long double *);
int totalordermag(const double *, const double *);
int totalordermagf(const float *, const float *);
int totalordermagl(const long double *, const long double *);
#ifdef __cplusplus
}
#endif
#endif
