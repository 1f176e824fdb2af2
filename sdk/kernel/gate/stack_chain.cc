#include "gate/stack_chain.h"

#include <algorithm>
#include <utility>

#include "gate/stack_check.h"

namespace kernel::gate {
namespace {

// After this many switches, calls get the next spare window, which costs far less. The numbers
// grow, so that a recursion with a few calls on each level leaves windows for a real loop.
constexpr uint8_t kSwitchesForSpare[StackWindows::kSpare] = {1, 16, 128};

// A new window reaches this far above the stack pointer, so that it also covers the next calls of
// the function that has left the previous one.
constexpr uintptr_t kOverlap = 512;

// libc/process/continuation.c saves and clears them.
static_assert(sizeof(StackWindows) == 12 * sizeof(uintptr_t));

struct ChainedCall {
  // stack_switch.S reads these two.
  void (*function)(void*);
  void* argument;
  StackWindows windows;
  uintptr_t limit;
};

}  // namespace

// The rewriter finds all of these by name. `weak` keeps the compiler from inlining them.
extern "C" {

constinit thread_local StackWindows backtab_stack_windows;

// In stack_switch.S.
void backtab_stack_switch(ChainedCall* call);

// Moves the current window to the stack pointer. Returns false if the call needs a new stack.
[[gnu::noinline]] bool backtab_stack_move_window(uintptr_t pointer) {
  if (pointer < backtab_stack_limit) backtab_stack_overflow(pointer);
  auto& [current, count, switches, lows] = backtab_stack_windows;
  while (count > 0 && pointer > lows[count - 1] + kWindowSize) --count;
  if (count == 0 || pointer < lows[count - 1]) {
    const int spare = count - StackWindows::kFree;
    if (spare == StackWindows::kSpare) return false;
    if (spare >= 0 && switches[spare] < kSwitchesForSpare[spare]) {
      ++switches[spare];
      return false;
    }
    if (spare >= -1 && spare + 1 < StackWindows::kSpare) switches[spare + 1] = 0;
    lows[count++] = pointer - std::min(pointer - backtab_stack_limit, kWindowSize - kOverlap);
  }
  current = lows[count - 1];
  return true;
}

// The rewriter also calls this when an exception or longjmp leaves backtab_stack_switch.
[[gnu::weak]] void backtab_stack_return(const ChainedCall* call) {
  backtab_stack_windows = call->windows;
  backtab_stack_limit = call->limit;
}

// The rewriter replaces this by the function that makes a call whose arguments are in memory.
[[gnu::weak]] void backtab_stack_call(void* /*arguments*/) { __builtin_trap(); }

void backtab_stack_call_deeper(void* arguments) { CallOnNewStack(backtab_stack_call, arguments); }

}  // extern "C"

void CallOnNewStack(void (*function)(void*), void* argument) {
  ChainedCall call = {function, argument, std::exchange(backtab_stack_windows, {}),
                      backtab_stack_limit};
  backtab_stack_switch(&call);
  backtab_stack_return(&call);
}

void CallWithRoom(void (*function)(void*), void* argument) {
  const uintptr_t pointer = backtab_stack_pointer();
  if (pointer - backtab_stack_windows.current <= kWindowSize ||
      backtab_stack_move_window(pointer)) {
    function(argument);
  } else {
    CallOnNewStack(function, argument);
  }
}

}  // namespace kernel::gate
