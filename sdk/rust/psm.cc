// The assembly functions of the crate psm, with which stacker runs a function on another stack.
// They have the signatures for Windows, since only those include the stack's low end.
#include <stdint.h>

// From sdk/kernel/gate, whose headers an installed toolchain lacks.
namespace kernel::gate {
void CallOnNewStack(void (*function)(void*), void* argument);
}
extern "C" {
extern constinit thread_local uintptr_t backtab_stack_limit;
uintptr_t backtab_stack_pointer();
void backtab_call_on_stack(void (*function)(void*), void* argument, uintptr_t top);
}

namespace {

constexpr uint8_t kDescending = 2;
constexpr uintptr_t kStackAlignment = 16;
constexpr uintptr_t kLargestReserve = 16 << 10;

template <typename Function>
void Invoke(void* function) {
  (*static_cast<Function*>(function))();
}

template <typename Function>
void CallOnStack(uintptr_t top, uintptr_t low, Function function) {
  auto enter = [&] {
    // As for a thread, the rest is for the frames of system calls, which are not checked.
    const uintptr_t eighth = (top - low) / 8;
    backtab_stack_limit = low + (eighth < kLargestReserve ? eighth : kLargestReserve);
    backtab_call_on_stack(Invoke<Function>, &function, top & -kStackAlignment);
  };
  // Each stack in memory needs its own stack of the engine. This call also restores the limit.
  kernel::gate::CallOnNewStack(Invoke<decltype(enter)>, &enter);
}

}  // namespace

extern "C" {

uint8_t rust_psm_stack_direction() { return kDescending; }

uintptr_t rust_psm_stack_pointer() { return backtab_stack_pointer(); }

void rust_psm_on_stack(void* data, void* result, void (*callback)(void*, void*), uintptr_t top,
                       uintptr_t low) {
  CallOnStack(top, low, [=] { callback(data, result); });
}

void rust_psm_replace_stack(void* data, void (*callback)(void*), uintptr_t top, uintptr_t low) {
  CallOnStack(top, low, [=] { callback(data); });
}

}  // extern "C"
