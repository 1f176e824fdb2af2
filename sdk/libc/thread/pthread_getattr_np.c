// musl's version probes for the main thread's stack with mremap. Here the linker knows its ends.
#define _GNU_SOURCE
#include "pthread_impl.h"

extern char __stack_low[], __stack_high[];

// The main thread's stack ends at address 0, which callers such as libgc would take for a failure.
enum { kOmitted = 16 };

int pthread_getattr_np(pthread_t thread, pthread_attr_t *attributes) {
  *attributes = (pthread_attr_t){0};
  attributes->_a_detach = thread->detach_state == DT_DETACHED;
  attributes->_a_guardsize = thread->guard_size;
  attributes->_a_stackaddr = (uintptr_t)(thread->stack ? thread->stack : __stack_high);
  attributes->_a_stacksize =
      thread->stack ? thread->stack_size : (size_t)(__stack_high - __stack_low) - kOmitted;
  return 0;
}
