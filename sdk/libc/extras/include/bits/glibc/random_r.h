#ifndef BACKTAB_OWN_RANDOM_R
struct random_data {
  int32_t *fptr, *rptr, *state;
  int rand_type, rand_deg, rand_sep;
  int32_t *end_ptr;
};
#ifdef __cplusplus
inline namespace __backtab {
#endif
int random_r(struct random_data *, int32_t *);
int srandom_r(unsigned, struct random_data *);
int initstate_r(unsigned, char *, size_t, struct random_data *);
int setstate_r(char *, struct random_data *);
#ifdef __cplusplus
}
#endif
#endif
