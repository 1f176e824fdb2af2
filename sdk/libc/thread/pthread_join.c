#define _GNU_SOURCE
#define WAIT_PURPOSE kWaitsForThread
#include "cooperation.h"

// Every kind of join begins with this call; `t` is musl's name for the thread. musl would let a
// thread wait for itself, and crash for a detached or null one.
#define __pthread_testcancel()                       \
  if (!t) return ESRCH;                              \
  if (t->detach_state == DT_DETACHED) return EINVAL; \
  if (t == __pthread_self()) return EDEADLK;         \
  __pthread_testcancel()
#define __munmap __release_stack
#include <src/thread/pthread_join.c>  // NOLINT(bugprone-suspicious-include)
