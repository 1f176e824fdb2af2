// timer_create for every notification but SIGEV_THREAD, which would link the support for threads.
// <time.h> chooses between the two where the compiler knows the kind.
#define _GNU_SOURCE
#include <signal.h>
#include <stdint.h>
#include <time.h>

#include "syscall.h"

int __timer_create_signal(clockid_t clock, struct sigevent *event, timer_t *timer) {
  int id;
  if (syscall(SYS_timer_create, clock, event, &id) < 0) return -1;
  *timer = (timer_t)(intptr_t)id;  // NOLINT(performance-no-int-to-ptr)
  return 0;
}
