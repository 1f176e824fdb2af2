#ifndef BACKTAB_OWN_RWLOCKATTR_SETKIND_NP
#ifdef __cplusplus
inline namespace __backtab {
#endif
int pthread_rwlockattr_setkind_np(pthread_rwlockattr_t *, int);
#ifdef __cplusplus
}
#endif
#endif
