// The check of stacks in memory. Each cycle of calls has one (stack_chain.h). In a program with
// threads, every function also allocates its frame through __kernel_move_stack (stack_pointer.S).

#ifndef BACKTAB_KERNEL_GATE_STACK_CHECK_H_
#define BACKTAB_KERNEL_GATE_STACK_CHECK_H_

#include <cstdint>

#include "base/stack_range.h"

extern "C" {

// The lowest valid stack pointer, on the stack that the thread is running on.
extern constinit thread_local uintptr_t backtab_stack_limit;

// Takes a stack pointer below that. Leaves only by a trap, or by the longjmp of a signal handler.
[[noreturn]] void backtab_stack_overflow(uintptr_t pointer);

// In instance.S.
uintptr_t backtab_stack_pointer();

}  // extern "C"

namespace kernel::gate {

// Runs the program's handler of SIGSEGV. Null until the program installs a handler.
inline void (*handle_overflow)(uintptr_t pointer) = nullptr;

// The stack of a linked kernel's own thread, which has the main thread's variables, its limit too.
inline constinit StackRange poller_stack;

}  // namespace kernel::gate

#endif  // BACKTAB_KERNEL_GATE_STACK_CHECK_H_
