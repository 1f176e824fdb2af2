#include "cooperation.h"

static int Unlock(pthread_mutex_t *mutex);
#define __pthread_mutex_unlock Unlock
#include <src/thread/pthread_mutex_unlock.c>  // NOLINT(bugprone-suspicious-include)
#undef __pthread_mutex_unlock

int __pthread_mutex_unlock(pthread_mutex_t *mutex) {
  TellSimulator(kMutexReleased, mutex);
  return Unlock(mutex);
}
