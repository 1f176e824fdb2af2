// What the gate does for a new thread.

#include "gate/stack_check.h"
#include "thread/preemption.h"

extern "C" void __kernel_move_stack(char* pointer);

// The first thing that a new thread does. Programs with threads get preemption points through it.
extern "C" void backtab_guard_stack(uintptr_t low) {
  kernel::LinkPreemption();
  [[maybe_unused]] void (*volatile linked)(char*) = __kernel_move_stack;
  backtab_stack_limit = low;
}
