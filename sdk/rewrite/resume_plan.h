// Decides where a function saves and restores which locals; see resumable_function.h.

#ifndef BACKTAB_SDK_REWRITE_RESUME_PLAN_H_
#define BACKTAB_SDK_REWRITE_RESUME_PLAN_H_

#include <cstdint>
#include <vector>

#include "function_code.h"

namespace backtab {

// Targets that are reached in the same way: nested scopes, or resume points with the same results.
struct TargetGroup {
  std::vector<std::uint32_t> labels;
  std::uint32_t origin;  // of the first
};

// The function, or a `loop` or `try_table` with a resume point.
struct ResumeScope {
  std::uint32_t label = 0;
  // The blocks, resume points and nested scopes whose blocks begin here, the innermost first. The
  // block of a nested scope ends in front of it.
  std::vector<std::uint32_t> blocks;
  std::vector<TargetGroup> groups;
  std::uint32_t targets = 0;  // in all groups
  std::vector<std::uint32_t> saved;
  // Locals that are dead at the start of this loop, except that they are saved. Clearing them there
  // spares the engine from carrying them from one iteration to the next.
  std::vector<std::uint32_t> cleared;

  bool has_index() const { return targets > 1; }
  bool saves() const { return label == 0 || has_index() || !saved.empty(); }
};

struct ResumePlan {
  struct Target {
    std::uint32_t scope = 0;  // the one around it
    std::uint32_t index = 0;  // among that scope's targets
  };

  std::vector<ResumeScope> scopes;  // in the order in which they begin
  std::vector<Target> targets;      // by label
};

// With `separate_targets`, each group has one target.
ResumePlan PlanResuming(const FunctionCode& code, bool separate_targets);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_RESUME_PLAN_H_
