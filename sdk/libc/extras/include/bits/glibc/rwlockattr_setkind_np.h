#ifndef BACKTAB_OWN_RWLOCKATTR_SETKIND_NP
int pthread_rwlockattr_setkind_np(pthread_rwlockattr_t *, int);
#endif
