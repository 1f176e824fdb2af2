// The check of threads' stacks. The driver makes each function of a program with threads allocate
// its frame through __kernel_move_stack (stack_pointer.S).

#ifndef BACKTAB_KERNEL_GATE_STACK_CHECK_H_
#define BACKTAB_KERNEL_GATE_STACK_CHECK_H_

#include "base/stack_range.h"

namespace kernel::gate {

// The alternate stack that a handler last ran on, which may have been disarmed since.
inline constinit thread_local StackRange handler_stack;

// The stack of a linked kernel's own thread, which has the main thread's variables, its limit too.
inline constinit StackRange poller_stack;

}  // namespace kernel::gate

#endif  // BACKTAB_KERNEL_GATE_STACK_CHECK_H_
