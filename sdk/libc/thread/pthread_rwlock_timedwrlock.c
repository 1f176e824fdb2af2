#define WAIT_PURPOSE kWaitsForReadWriteLock
#include "cooperation.h"

static int Lock(pthread_rwlock_t *restrict lock, const struct timespec *restrict time);
#define __pthread_rwlock_timedwrlock Lock
#include <src/thread/pthread_rwlock_timedwrlock.c>  // NOLINT(bugprone-suspicious-include)
#undef __pthread_rwlock_timedwrlock

// musl would let the writer wait for itself.
int __pthread_rwlock_timedwrlock(pthread_rwlock_t *restrict lock,
                                 const struct timespec *restrict time) {
  if (IsWriter(lock)) return EDEADLK;
  if (!lock->_rw_prefers_writers) return Lock(lock, time);
  a_inc(&lock->_rw_waiting_writers);
  const int error = Lock(lock, time);
  if (a_fetch_add(&lock->_rw_waiting_writers, -1) == 1)
    __wake(&lock->_rw_waiting_writers, -1, lock->_rw_shared ^ FUTEX_PRIVATE);
  return error;
}
