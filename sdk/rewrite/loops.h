// Preemption points in loops; see preemption.h.
//
// Iterations count down, and the kernel is called when the counter runs out. The default leaves out
// only the loops that are known to end by their own progress (loop_shape.h). Tail calls can
// form a loop too, so they count as iterations.

#ifndef BACKTAB_SDK_REWRITE_LOOPS_H_
#define BACKTAB_SDK_REWRITE_LOOPS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "preemption.h"

namespace backtab {

// Returns nothing for a module that has no such loop or is not understood.
//
// Unless `may_move_code`, code with debug information keeps its offsets. One instruction of the
// loop then moves to a function that also counts. A loop that only computes in locals may have no
// room for that call, and gets no point. If not even a load has room, which takes more than
// 16,383 functions, code is moved after all.
std::optional<std::string> WithPreemptedLoops(std::string_view module,
                                              const PreemptionPoints& points, bool all_loops,
                                              bool may_move_code = false);

// Returns code that counts in an i32 local, and pushes whether that has run out. The local needs no
// first value, and none after it has run out.
std::string CountingCondition(std::uint64_t local);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_LOOPS_H_
