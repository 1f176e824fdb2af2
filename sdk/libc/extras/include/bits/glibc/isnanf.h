#ifndef BACKTAB_OWN_ISNANF
int isnanf(float);
int isnanl(long double);
int isinff(float);
int isinfl(long double);
int finitel(long double);
#endif
