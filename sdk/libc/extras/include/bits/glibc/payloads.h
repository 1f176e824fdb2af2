#ifndef BACKTAB_OWN_PAYLOADS
#ifdef __cplusplus
inline namespace __backtab {
#endif
double getpayload(const double *);
float getpayloadf(const float *);
long double getpayloadl(const long double *);
int setpayload(double *, double);
int setpayloadf(float *, float);
int setpayloadl(long double *, long double);
int setpayloadsig(double *, double);
int setpayloadsigf(float *, float);
int setpayloadsigl(long double *, long double);
#ifdef __cplusplus
}
#endif
#endif
