// How system calls are defined, and what happens around each.
//
//   SYSTEM_CALL(read, (int descriptor, UserAddress buffer, size_t size)) { ... }
//
// defines `long __kernel_read(long, long, long, long, long, long)`, which the C library calls.
// Names and arguments are those of 32-bit RISC-V Linux. A call returns its result or a negative
// errno. It runs with the kernel lock held (wait/scheduler.h). Signal handlers run after it has
// returned. Every function whose name begins with `__kernel_` has this type.
//
// DIRECT_CALL defines a call for the C library or the gate that takes no lock, is not traced and
// runs no signal handlers.

#ifndef BACKTAB_KERNEL_SYSTEM_CALL_H_
#define BACKTAB_KERNEL_SYSTEM_CALL_H_

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "base/user_memory.h"
#include "gate/forward.h"

// Returns from the function if the expression is a negative errno.
#define RETURN_IF_ERROR(expression)                     \
  do {                                                  \
    if (const auto error_ = (expression); error_ < 0) { \
      return static_cast<long>(error_);                 \
    }                                                   \
  } while (false)

#define SYSTEM_CALL(name, parameters)                                               \
  static long Call_##name parameters;                                               \
  static long sys_##name(const long* arguments) {                                   \
    return ::kernel::Handle<Call_##name>(arguments);                                \
  }                                                                                 \
  extern "C" long __kernel_##name(long a, long b, long c, long d, long e, long f) { \
    return ::kernel::Dispatch(a, b, c, d, e, f, sys_##name, #name);                 \
  }                                                                                 \
  static long Call_##name parameters

#define DIRECT_CALL(name, parameters)                                                        \
  static long Call_##name parameters;                                                        \
  extern "C" long __kernel_##name(long a, long b, long c, long d, long e, long f) {          \
    constexpr uint32_t kNumber = ::kernel::gate::CallNumber(#name);                          \
    if (::kernel::gate::IsOpen()) return ::kernel::gate::Forward(a, b, c, d, e, f, kNumber); \
    const long arguments[] = {a, b, c, d, e, f};                                             \
    return ::kernel::Handle<Call_##name>(arguments);                                         \
  }                                                                                          \
  static long Call_##name parameters

namespace kernel {

// For calls that fail with EINTR whatever SA_RESTART says.
inline long NeverRestart(long result) { return result == kRestart ? -EINTR : result; }

// A 64-bit argument arrives as two.
inline int64_t Join(uint32_t low, uint32_t high) {
  return static_cast<int64_t>(static_cast<uint64_t>(high) << 32 | low);
}

// What features that few programs have add to every call. Each sets its own when it is first used.
struct CallHooks {
  // Runs before each call, with the kernel lock.
  void (*before_call)();
  // Runs after each call, with the kernel lock, and may send signals.
  void (*poll_outside)();
  // Runs after a call of a task that needs attention, with the kernel lock. Gets the call's result.
  void (*after_call)(long result);
};
extern constinit CallHooks call_hooks;

// The name selects the call in a shared kernel. A call without one is not traced.
using Handler = long (*)(const long* arguments);
long Dispatch(long a, long b, long c, long d, long e, long f, Handler handler, const char* name);

template <typename... Parameters, size_t... kIndex>
long Apply(long (*call)(Parameters...), [[maybe_unused]] const long* arguments,
           std::index_sequence<kIndex...>) {
  return call(static_cast<Parameters>(static_cast<unsigned long>(arguments[kIndex]))...);
}

template <typename... Parameters>
constexpr auto IndicesOf(long (*)(Parameters...)) {
  return std::index_sequence_for<Parameters...>();
}

// Converts the arguments to the types of the call's parameters.
template <auto kCall>
long Handle(const long* arguments) {
  return Apply(kCall, arguments, IndicesOf(kCall));
}

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SYSTEM_CALL_H_
