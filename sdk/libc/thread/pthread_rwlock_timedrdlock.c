#define WAIT_PURPOSE kWaitsForReadWriteLock
#include "cooperation.h"

// musl tries again at once if a lock is busy without being held for writing.
static int TryAfterWriters(pthread_rwlock_t *lock, const struct timespec *time) {
  for (int writers; (writers = lock->_rw_waiting_writers) > 0;) {
    const int error = __timedwait(&lock->_rw_waiting_writers, writers, CLOCK_REALTIME, time,
                                  lock->_rw_shared ^ FUTEX_PRIVATE);
    if (error != 0 && error != EINTR) return error;
  }
  return __pthread_rwlock_tryrdlock(lock);
}

static int Lock(pthread_rwlock_t *restrict lock, const struct timespec *restrict time);
#define __pthread_rwlock_timedrdlock Lock
#define __pthread_rwlock_tryrdlock(lock) TryAfterWriters(lock, at)
#include <src/thread/pthread_rwlock_timedrdlock.c>  // NOLINT(bugprone-suspicious-include)
#undef __pthread_rwlock_timedrdlock

// musl would let the writer wait for itself.
int __pthread_rwlock_timedrdlock(pthread_rwlock_t *restrict lock,
                                 const struct timespec *restrict time) {
  return IsWriter(lock) ? EDEADLK : Lock(lock, time);
}
