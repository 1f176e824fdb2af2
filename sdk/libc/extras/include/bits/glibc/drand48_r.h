#ifndef BACKTAB_OWN_DRAND48_R
struct drand48_data {
  unsigned short __x[3], __old_x[3], __c, __init;
  __extension__ unsigned long long __a;
};
#ifdef __cplusplus
inline namespace __backtab {
#endif
int drand48_r(struct drand48_data *, double *);
int erand48_r(unsigned short[3], struct drand48_data *, double *);
int lrand48_r(struct drand48_data *, long *);
int nrand48_r(unsigned short[3], struct drand48_data *, long *);
int mrand48_r(struct drand48_data *, long *);
int jrand48_r(unsigned short[3], struct drand48_data *, long *);
int srand48_r(long, struct drand48_data *);
int seed48_r(unsigned short[3], struct drand48_data *);
int lcong48_r(unsigned short[7], struct drand48_data *);
#ifdef __cplusplus
}
#endif
#endif
