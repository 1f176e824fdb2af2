#include "resume_plan.h"

#include <cstddef>
#include <utility>

#include "liveness.h"

namespace backtab {
namespace {

class ResumePlanner {
 public:
  ResumePlanner(const FunctionCode& code, bool separate_targets)
      : code_(code), separate_targets_(separate_targets), live_(LiveLocals(code)) {}

  ResumePlan Run() {
    plan_.targets.resize(code_.labels.size());
    BeginScope(0);
    for (const Instruction& instruction : code_.instructions) Visit(instruction);
    FindCleared();
    return std::move(plan_);
  }

 private:
  struct Locals {
    LocalSet assigned;  // in the scope
    LocalSet needed;    // by its targets, and not restored by them
    LocalSet saved;     // by it; after FindCleared also by the scopes around it
  };

  void Visit(const Instruction& instruction) {
    const std::uint8_t opcode = instruction.opcode;
    const std::uint32_t operand = instruction.operand;
    if (opcode == kLocalSet || opcode == kLocalTee) {
      locals_[scope_].assigned.Insert(operand);
    } else if (opcode == kResumePoint) {
      locals_[scope_].needed.InsertAll(live_[operand]);
      AddTarget(instruction);
    } else if (opcode == kLoop || opcode == kTryTable) {
      if (!code_.labels[operand].has_resume_point) return;
      AddTarget(instruction);
      BeginScope(operand);
    } else if (opcode == kEnd && operand == plan_.scopes[scope_].label) {
      EndScope();
    } else if (opcode == kEnd && code_.labels[operand].has_resume_point) {
      plan_.scopes[scope_].blocks.push_back(operand);
    }
  }

  void AddTarget(const Instruction& instruction) {
    const std::uint32_t label = instruction.operand;
    ResumeScope& scope = plan_.scopes[scope_];
    scope.blocks.push_back(label);
    plan_.targets[label].scope = scope_;
    for (std::size_t i = 0; i < scope.groups.size() && !separate_targets_; ++i) {
      std::vector<std::uint32_t>& labels = scope.groups[i].labels;
      if (AreReachedAlike(code_.labels[labels[0]], code_.labels[label])) {
        return labels.push_back(label);
      }
    }
    scope.groups.push_back({{label}, instruction.origin});
  }

  static bool AreReachedAlike(const Label& one, const Label& other) {
    if (one.opcode != kResumePoint) return other.opcode != kResumePoint;
    return other.opcode == kResumePoint && one.signature.results == other.signature.results;
  }

  void BeginScope(std::uint32_t label) {
    scope_ = static_cast<std::uint32_t>(plan_.scopes.size());
    plan_.scopes.emplace_back().label = label;
    locals_.emplace_back();
  }

  void EndScope() {
    ResumeScope& scope = plan_.scopes[scope_];
    for (const TargetGroup& group : scope.groups) {
      for (const std::uint32_t label : group.labels) plan_.targets[label].index = scope.targets++;
    }
    Locals& own = locals_[scope_];
    scope_ = plan_.targets[scope.label].scope;
    Locals& outer = locals_[scope_];
    const bool is_loop = code_.labels[scope.label].opcode == kLoop;
    for (const std::uint32_t local : own.needed.Elements()) {
      if (scope.label == 0 || (is_loop && own.assigned.Contains(local))) {
        scope.saved.push_back(local);
        own.saved.Insert(local);
      } else {
        outer.needed.Insert(local);
      }
    }
    outer.assigned.InsertAll(own.assigned);
  }

  void FindCleared() {
    for (std::size_t i = 1; i < plan_.scopes.size(); ++i) {
      ResumeScope& scope = plan_.scopes[i];
      Locals& own = locals_[i];
      own.saved.InsertAll(locals_[plan_.targets[scope.label].scope].saved);
      if (code_.labels[scope.label].opcode != kLoop) continue;
      for (const std::uint32_t local : own.saved.Elements()) {
        if (own.assigned.Contains(local) && !live_[scope.label].Contains(local)) {
          scope.cleared.push_back(local);
        }
      }
    }
  }

  const FunctionCode& code_;
  const bool separate_targets_;
  const std::vector<LocalSet> live_;
  ResumePlan plan_;
  std::vector<Locals> locals_;  // by scope
  std::uint32_t scope_ = 0;     // the innermost that is open
};

}  // namespace

ResumePlan PlanResuming(const FunctionCode& code, bool separate_targets) {
  return ResumePlanner(code, separate_targets).Run();
}

}  // namespace backtab
