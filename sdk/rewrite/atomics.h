// Atomic instructions cost several times what ordinary ones do, and nothing here runs in parallel.

#ifndef BACKTAB_SDK_REWRITE_ATOMICS_H_
#define BACKTAB_SDK_REWRITE_ATOMICS_H_

#include <optional>
#include <string>
#include <string_view>

#include "preemption.h"

namespace backtab {

// Returns `module` with ordinary instructions in place of atomic ones, or nothing when it has none
// or has instructions that are not known here; atomic ones work as well.
//
// Functions grow by that. Where debug information or another section refers to places in the code,
// existing code keeps its size and place: what takes several instructions is a call of a function
// that is added, which costs more.
//
// An access by which a program may wait for another thread becomes one of `points`.
std::optional<std::string> WithoutAtomics(std::string_view module,
                                          const PreemptionPoints& points = {});

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_ATOMICS_H_
