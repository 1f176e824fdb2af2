// Where a running thread may be interrupted.
//
// Threads are cooperative and signals are delivered by the program's own kernel, so a thread that
// makes no system call would keep both waiting for ever. The passes therefore insert calls of the
// kernel, the preemption points: at atomic accesses (atomics.h) and in loops (loops.h).

#ifndef BACKTAB_SDK_REWRITE_PREEMPTION_H_
#define BACKTAB_SDK_REWRITE_PREEMPTION_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string_view>

#include "symbols.h"

namespace backtab {

struct PreemptionPoints {
  std::optional<std::uint64_t> preempt;  // the function to call
  std::set<std::uint64_t> allowed;       // the functions that may call it
  // The function for each iteration of a loop that only polls.
  std::optional<std::uint64_t> poll = std::nullopt;
};

// The functions in which a call of the kernel may be inserted. Left out are:
// - the kernel, which is not reentrant, and the C++ functions that it calls, because the linker may
//   have kept the program's copy of an inline function;
// - functions with data in the red zone below the stack pointer, which a call would overwrite.
std::set<std::uint64_t> InterruptibleFunctions(std::string_view module, const Symbols& symbols);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_PREEMPTION_H_
