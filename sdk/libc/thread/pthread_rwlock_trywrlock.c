#include "cooperation.h"

static int Try(pthread_rwlock_t *lock);
#define __pthread_rwlock_trywrlock Try
#include <src/thread/pthread_rwlock_trywrlock.c>  // NOLINT(bugprone-suspicious-include)
#undef __pthread_rwlock_trywrlock

int __pthread_rwlock_trywrlock(pthread_rwlock_t *lock) {
  UseTurnForLock(lock, lock->_rw_lock, lock->_rw_waiters);
  const int error = Try(lock);
  if (error == 0) lock->_rw_writer = __pthread_self()->tid;
  return error;
}
