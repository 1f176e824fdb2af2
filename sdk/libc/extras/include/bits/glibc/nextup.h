#ifndef BACKTAB_OWN_NEXTUP
#ifdef __cplusplus
inline namespace __backtab {
#endif
double nextup(double);
float nextupf(float);
long double nextupl(long double);
double nextdown(double);
float nextdownf(float);
long double nextdownl(long double);
#ifdef __cplusplus
}
#endif
#endif
