#include "gate/stack_check.h"

#include "gate/forward.h"

DECLARE_CALL(report_stack_overflow);

extern "C" {

constinit thread_local uintptr_t backtab_stack_limit = 0;

// sdk/rust/language.c replaces it.
[[gnu::weak]] int backtab_is_rust() { return 0; }

// This runs in the reserve below the limit.
void backtab_stack_overflow(uintptr_t pointer) {
  if (kernel::gate::handle_overflow != nullptr) kernel::gate::handle_overflow(pointer);
  backtab_stack_limit = 0;
  __kernel_report_stack_overflow(backtab_is_rust(), 0, 0, 0, 0, 0);
  __builtin_trap();
}

// __kernel_move_stack calls this for a pointer below the limit.
void backtab_stack_check(uintptr_t pointer) {
  if (!kernel::gate::poller_stack.Contains(pointer)) backtab_stack_overflow(pointer);
}

}  // extern "C"
