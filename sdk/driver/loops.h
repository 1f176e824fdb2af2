// Preemption points in loops; see preemption.h.
//
// Iterations count down one global, and the kernel is called when it runs out. The default leaves
// out the loops where counting costs the most: innermost loops that end by their own progress, and
// the main loops of interpreters.

#ifndef BACKTAB_SDK_DRIVER_LOOPS_H_
#define BACKTAB_SDK_DRIVER_LOOPS_H_

#include <optional>
#include <string>
#include <string_view>

#include "preemption.h"

namespace backtab {

// Returns nothing for a module that has no such loop or is not understood.
//
// Unless `may_move_code`, code with debug information keeps its offsets. One instruction of the
// loop then moves to a function that also counts, and a loop that only computes in locals has no
// room for that call.
std::optional<std::string> WithPreemptedLoops(std::string_view module,
                                              const PreemptionPoints& points, bool all_loops,
                                              bool may_move_code = false);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_LOOPS_H_
