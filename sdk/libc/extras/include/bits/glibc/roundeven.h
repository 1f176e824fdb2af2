#ifndef BACKTAB_OWN_ROUNDEVEN
double roundeven(double);
float roundevenf(float);
long double roundevenl(long double);
#endif
