// The destructors of thread_local objects. They run at the end of their thread, or in `exit` before
// those of static objects, as C++ requires. libc++abi's own fallback cannot keep that order.
#include <stdlib.h>

#include "cooperation.h"

static _Noreturn void Exit(int status);
#define exit Exit
// The last moment at which another thread can still print, as a failed assertion does.
#define __stdio_exit()                                  \
  if (libc.threads_minus_1) TellSimulator(kExit, NULL); \
  __stdio_exit()
#include <src/exit/exit.c>  // NOLINT(bugprone-suspicious-include)
#undef exit

struct Destructor {
  void (*function)(void *object);
  void *object;
  struct Destructor *older;
};

static _Thread_local struct Destructor *newest;

void (*__thread_local_destructor)(void);

// A destructor may construct another object, or call `exit`.
static void RunDestructors(void) {
  while (newest) {
    const struct Destructor next = *newest;
    free(newest);
    newest = next.older;
    next.function(next.object);
  }
}

// libc++abi refers to this weakly, so it lies in a file that every program links.
int __cxa_thread_atexit_impl(void (*function)(void *), void *object, void *library) {
  (void)library;
  struct Destructor *const added = malloc(sizeof *added);
  if (!added) return -1;
  *added = (struct Destructor){function, object, newest};
  newest = added;
  __thread_local_destructor = RunDestructors;
  return 0;
}

// For on_exit.
hidden int __exit_status;

_Noreturn void exit(int status) {
  __exit_status = status;
  DestroyThreadLocals();
  Exit(status);
}
