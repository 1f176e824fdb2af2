#ifndef BACKTAB_OWN_ISSIGNALING
#ifdef __cplusplus
extern "C++" template <class _Real>
inline int issignaling(_Real __x) {
  return __builtin_issignaling(__x);
}
#else
#ifndef issignaling
#define issignaling(x) __builtin_issignaling(x)
#endif
#endif
#endif
