#ifndef BACKTAB_OWN_ISNANF
#ifdef __cplusplus
inline namespace __backtab {
#endif
int isnanf(float);
int isnanl(long double);
int isinff(float);
int isinfl(long double);
int finitel(long double);
#ifdef __cplusplus
}
#endif
#endif
