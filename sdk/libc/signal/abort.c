// musl's version calls sigaction, and would link signal handlers into every program.
#include <stdlib.h>

#include "syscall.h"

__kernel_call __kernel_raise_abort, __kernel_prepare_abort;

_Noreturn void abort(void) {
  __kernel_raise_abort(0, 0, 0, 0, 0, 0);
  __kernel_prepare_abort(0, 0, 0, 0, 0, 0);
  __builtin_trap();
}
