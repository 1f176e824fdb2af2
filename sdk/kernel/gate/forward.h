// The gate is the part of the kernel that always runs in the program's own instance. It calls
// signal handlers, checks stacks and preempts loops, and reaches the rest only through `__kernel_`
// calls.
//
// When the program runs as a process of a shared kernel, the gate is open: it forwards all calls,
// and a kernel that is linked into the program lies dormant.

#ifndef BACKTAB_KERNEL_GATE_FORWARD_H_
#define BACKTAB_KERNEL_GATE_FORWARD_H_

#include <cerrno>
#include <cstdint>

#include "gate/interface.h"

// Declares a call of the kernel.
#define DECLARE_CALL(name) extern "C" long __kernel_##name(long, long, long, long, long, long)

// Whether the host has put a shared kernel's entry into the function table (instance.S).
extern "C" bool backtab_gate_is_open;

// Calls the function with the stack pointer at `top`, which is aligned to 16 bytes.
extern "C" void backtab_call_on_stack(void (*function)(void*), void* argument, uintptr_t top);

namespace kernel {

// The result of a call that a signal has interrupted. It starts again after the handler if that has
// SA_RESTART, and is EINTR otherwise. Programs never see this value.
inline constexpr long kRestart = -512;

namespace gate {

[[gnu::always_inline]] inline bool IsOpen() {
#ifdef __wasm__
  return backtab_gate_is_open;
#else
  return false;
#endif
}

// Calls are numbered by the FNV-1a hash of their name, so those that Linux lacks need no registry.
constexpr uint32_t CallNumber(const char* name) {
  uint32_t hash = 0x811c'9dc5;
  for (; *name != '\0'; ++name) hash = (hash ^ static_cast<uint8_t>(*name)) * 0x0100'0193;
  return hash;
}

// Makes a call of the shared kernel, and runs the signal handlers that are due after it.
long Forward(long a, long b, long c, long d, long e, long f, uint32_t number);

// Runs the thread's signal handlers, and returns whether a call that they have interrupted should
// start again. Null until the program installs a handler.
using SignalDeliverer = bool (*)();
extern constinit SignalDeliverer deliver_signals;

// Ends one attempt at a call. Returns false if the call must start again.
[[gnu::always_inline]] inline bool Conclude(long& result, bool wants_delivery) {
  // Without a signal to deliver, the one that interrupted the call has gone to another thread.
  const bool restarts = !wants_delivery || deliver_signals == nullptr || deliver_signals();
  if (result != kRestart) return true;
  result = -EINTR;
  return !restarts;
}

}  // namespace gate
}  // namespace kernel

#endif  // BACKTAB_KERNEL_GATE_FORWARD_H_
