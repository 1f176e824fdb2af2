#ifndef BACKTAB_OWN_ROUNDEVEN
#ifdef __cplusplus
inline namespace __backtab {
#endif
double roundeven(double);
float roundevenf(float);
long double roundevenl(long double);
#ifdef __cplusplus
}
#endif
#endif
