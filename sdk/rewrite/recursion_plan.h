// Chooses the calls that check the depth of a recursion; see recursion.h.

#ifndef BACKTAB_SDK_REWRITE_RECURSION_PLAN_H_
#define BACKTAB_SDK_REWRITE_RECURSION_PLAN_H_

#include <cstdint>
#include <vector>

#include "call_graph.h"

namespace backtab {

// The most bytes of the engine's stack that a recursion may use for each byte of the one in memory.
inline constexpr std::int64_t kEngineBytesPerByte = 16;

// A frame in memory of this size or more does not count towards the depth.
inline constexpr std::int64_t kLargeFrame = 512;

struct DepthCheck {
  Call call;  // no tail call
  // What the call has to take from the stack in memory to keep the ratio, up to the next check. If
  // negative, the callee's own frame takes that much more than it has to.
  std::int64_t bytes;
};

// Every cycle that grows the stack gets a check, and a cycle of tail calls gets none. Neither do
// calls that are not part of a cycle. Unless `may_check_indirect_calls`, only those indirect calls
// are checked that a function in a chain of tail calls makes.
std::vector<DepthCheck> PlanDepthChecks(const CallGraph& graph, bool may_check_indirect_calls);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_RECURSION_PLAN_H_
