#ifndef BACKTAB_OWN_NEXTUP
double nextup(double);
float nextupf(float);
long double nextupl(long double);
double nextdown(double);
float nextdownf(float);
long double nextdownl(long double);
#endif
