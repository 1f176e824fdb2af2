// Tells the engine that preemption points are rarely taken. Without the hint, V8 keeps fewer values
// in registers in each loop that has one, which costs an interpreter about a tenth of its speed.

#ifndef BACKTAB_SDK_REWRITE_BRANCH_HINTS_H_
#define BACKTAB_SDK_REWRITE_BRANCH_HINTS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace backtab {

// Adds a hint to each `if` that begins with a call of a function that calls `preempt` (loops.h),
// and keeps other hints. Hints refer to offsets, so no later pass may move code. Returns nothing
// for a module that has no such `if` or is not understood.
std::optional<std::string> WithPreemptionHints(std::string_view module, std::uint64_t preempt);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_BRANCH_HINTS_H_
