#include "cooperation.h"

static int Lock(pthread_mutex_t *mutex);
#define __pthread_mutex_lock Lock
#include <src/thread/pthread_mutex_lock.c>  // NOLINT(bugprone-suspicious-include)
#undef __pthread_mutex_lock

int __pthread_mutex_lock(pthread_mutex_t *mutex) {
  UseTurnForLock(mutex, mutex->_m_lock, mutex->_m_waiters);
  TellSimulator(kMutexTaken, mutex);
  return Lock(mutex);
}
