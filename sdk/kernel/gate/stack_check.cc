#include "gate/stack_check.h"

#include "gate/forward.h"
#include "thread/preemption.h"

DECLARE_CALL(report_stack_overflow);

extern "C" {

void __kernel_move_stack(char* pointer);

// __kernel_move_stack calls backtab_check_stack for a pointer below this.
constinit thread_local uintptr_t backtab_stack_limit = 0;

// The first thing that a new thread does. Programs with threads get preemption points through it.
void backtab_guard_stack(uintptr_t low) {
  kernel::LinkPreemption();
  [[maybe_unused]] void (*volatile linked)(char*) = __kernel_move_stack;
  backtab_stack_limit = low;
}

// This runs in the reserve that sdk/libc leaves below a stack.
void backtab_check_stack(uintptr_t pointer) {
  if (kernel::gate::handler_stack.Contains(pointer)) return;
  if (kernel::gate::poller_stack.Contains(pointer)) return;
  backtab_stack_limit = 0;
  __kernel_report_stack_overflow(0, 0, 0, 0, 0, 0);
  __builtin_trap();
}

}  // extern "C"
