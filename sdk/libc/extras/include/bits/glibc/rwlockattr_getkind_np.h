#ifndef BACKTAB_OWN_RWLOCKATTR_GETKIND_NP
int pthread_rwlockattr_getkind_np(const pthread_rwlockattr_t *, int *);
#endif
