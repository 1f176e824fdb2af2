#define WAIT_PURPOSE kWaitsForCondition
#include "cooperation.h"

static int Wait(pthread_cond_t *restrict condition, pthread_mutex_t *restrict mutex,
                const struct timespec *restrict deadline);
#define __pthread_cond_timedwait Wait
#include <src/thread/pthread_cond_timedwait.c>  // NOLINT(bugprone-suspicious-include)
#undef __pthread_cond_timedwait

static bool HasPassed(const pthread_cond_t *condition, const struct timespec *deadline) {
  if (deadline == NULL) return false;
  const bool has_own_clock = deadline == &__clocked_deadline.time;
  struct timespec now;
  return __clock_gettime(has_own_clock ? __clocked_deadline.clock : condition->_c_clock, &now) ||
         now.tv_sec > deadline->tv_sec ||
         (now.tv_sec == deadline->tv_sec && now.tv_nsec >= deadline->tv_nsec);
}

// POSIX and glibc have spurious wake-ups, and musl has none. The simulator adds them, except after
// the deadline, where POSIX requires ETIMEDOUT.
int __pthread_cond_timedwait(pthread_cond_t *restrict condition, pthread_mutex_t *restrict mutex,
                             const struct timespec *restrict deadline) {
  const bool is_valid = deadline == NULL || (unsigned long)deadline->tv_nsec < 1000000000;
  TellSimulator(kConditionWait, condition);
  if (!is_valid || !TellSimulator(kSpuriousWakeUp, condition) || HasPassed(condition, deadline)) {
    return Wait(condition, mutex, deadline);
  }
  __pthread_testcancel();
  const int error = __pthread_mutex_unlock(mutex);
  return error != 0 ? error : pthread_mutex_lock(mutex);
}
