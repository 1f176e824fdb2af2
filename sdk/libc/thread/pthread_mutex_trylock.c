#include "cooperation.h"

static int Try(pthread_mutex_t *lock);
#define __pthread_mutex_trylock Try
#include <src/thread/pthread_mutex_trylock.c>  // NOLINT(bugprone-suspicious-include)
#undef __pthread_mutex_trylock

int __pthread_mutex_trylock(pthread_mutex_t *lock) {
  UseTurn(lock, 1);
  const int error = Try(lock);
  if (error == 0) TellSimulator(kMutexTaken, lock);
  return error;
}
