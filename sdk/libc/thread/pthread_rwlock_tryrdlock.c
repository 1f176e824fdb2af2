#include "cooperation.h"

static int Try(pthread_rwlock_t *lock);
#define __pthread_rwlock_tryrdlock Try
#include <src/thread/pthread_rwlock_tryrdlock.c>  // NOLINT(bugprone-suspicious-include)
#undef __pthread_rwlock_tryrdlock

int __pthread_rwlock_tryrdlock(pthread_rwlock_t *lock) {
  UseTurnForLock(lock, lock->_rw_lock, lock->_rw_waiters);
  return lock->_rw_waiting_writers > 0 ? EBUSY : Try(lock);
}
