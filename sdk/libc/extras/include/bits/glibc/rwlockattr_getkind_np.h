#ifndef BACKTAB_OWN_RWLOCKATTR_GETKIND_NP
#ifdef __cplusplus
inline namespace __backtab {
#endif
int pthread_rwlockattr_getkind_np(const pthread_rwlockattr_t *, int *);
#ifdef __cplusplus
}
#endif
#endif
