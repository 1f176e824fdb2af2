// Continues a deep recursion on a new stack of the engine (docs/internals/recursion.md).
//
// The rewriter makes each cycle of calls move the stack pointer in proportion to the engine's stack
// that it uses, and check that the pointer is within the current window. Each window thus stands
// for a bounded part of the engine's stack, and a stack of the engine takes only so many.

#ifndef BACKTAB_KERNEL_GATE_STACK_CHAIN_H_
#define BACKTAB_KERNEL_GATE_STACK_CHAIN_H_

#include <cstdint>

namespace kernel::gate {

// sdk/rewrite/recursion.cc has this number, too.
inline constexpr uintptr_t kWindowSize = 4096;

// The windows of the current stack of the engine. Those that a recursion has left, also by longjmp
// or an exception, are dropped when a check finds the stack pointer above them.
struct StackWindows {
  // Beyond the free ones, a call that leaves the last window goes to a new stack. The spare ones
  // are for loops that do so again and again.
  static constexpr int kFree = 7;
  static constexpr int kSpare = 3;
  static constexpr int kMost = kFree + kSpare;

  // The low end of the window that checks use. It is lowered during the call of a function with a
  // large frame, so that the frame does not count.
  uintptr_t current = 0;
  uint8_t count = 0;
  // For each spare window, how many calls have gone to a new stack instead of getting it.
  uint8_t switches[kSpare] = {};
  uintptr_t lows[kMost] = {};
};

// Calls the function on a new stack of the engine, if the host has them. No other thread runs
// meanwhile, unless the function lets it. It may change backtab_stack_limit for its own duration.
void CallOnNewStack(void (*function)(void*), void* argument);

// The same, but on the current stack if that has room.
void CallWithRoom(void (*function)(void*), void* argument);

}  // namespace kernel::gate

#endif  // BACKTAB_KERNEL_GATE_STACK_CHAIN_H_
