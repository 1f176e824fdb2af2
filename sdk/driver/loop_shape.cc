#include "loop_shape.h"

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "module_reader.h"
#include "stack_effects.h"

namespace backtab {
namespace {

// How a value changes from one iteration to the next. Each says less than those before it.
enum class Change : std::uint8_t {
  kConstant,
  kInvariant,
  kStepping,  // by a constant
  kStriding,  // by an invariant, which may be zero
  kDerived,   // some function of these
  kProgress,  // a counter's comparison with its bound, or loaded from a stepping address
  kPolled,    // loaded from an address that does not depend on the iteration
  kUnknown,
};

struct LoopValue {
  Change change = Change::kUnknown;
  // The local to whose value at the start of the iteration only invariants have been added, and
  // the largest change of those.
  std::optional<std::uint64_t> base = std::nullopt;
  std::optional<Change> step = std::nullopt;
};

bool IsInvariant(Change change) { return change <= Change::kInvariant; }
bool IsCounter(Change change) { return change == Change::kStepping || change == Change::kStriding; }

// Evaluates one iteration.
class Iteration {
 public:
  // `locals` has the values at its start of those that the loop assigns.
  Iteration(std::span<const LoopInstruction> body, std::map<std::uint64_t, LoopValue> locals)
      : locals_(std::move(locals)) {
    for (const LoopInstruction& instruction : body) Evaluate(instruction);
  }

  // The values at the start of any iteration.
  std::map<std::uint64_t, LoopValue> Counters() const {
    std::map<std::uint64_t, LoopValue> counters;
    for (const auto& [local, value] : locals_) {
      LoopValue& start = counters[local];
      if (value.base != local || !value.step) continue;
      start.change = value.step == Change::kConstant ? Change::kStepping : Change::kStriding;
    }
    return counters;
  }

  LoopShape Shape() const {
    const Change deciding = std::max(ending_, ends_conditionally_ ? inner_ : Change::kConstant);
    if (has_progress_ && deciding < Change::kPolled) return LoopShape::kBounded;
    return deciding == Change::kPolled && only_polls_ ? LoopShape::kPolling : LoopShape::kOther;
  }

 private:
  void Evaluate(const LoopInstruction& instruction) {
    const std::uint8_t opcode = instruction.opcode;
    ends_conditionally_ |= instruction.ends_iteration && !instruction.runs_always;
    if (opcode == kNop) return;
    if (opcode >= kLocalGet && opcode <= kLocalTee) return AccessLocal(instruction);
    if (opcode == kIf || opcode == kBranchIf || opcode == kBranchTable) return Branch(instruction);
    if (opcode == kGlobalGet) return stack_.push_back({Change::kInvariant});
    if (opcode >= kI32Constant && opcode <= kF64Constant) {
      return stack_.push_back({Change::kConstant});
    }
    if (opcode >= kFirstLoadOpcode && opcode < kFirstStoreOpcode) return Load();
    if (opcode == kSelect || opcode == kTypedSelect) return Combine(3);
    const std::optional<StackEffect> effect = EffectOf(opcode, instruction.operand);
    if (!effect) return stack_.clear();
    if (opcode >= kI32IsZero && opcode < kReferencePrefix) return Compute(opcode, effect->operands);
    only_polls_ &= opcode == kDrop;
    for (int i = 0; i < effect->operands; ++i) Pop();
    if (effect->result != kNoResult) stack_.emplace_back();
  }

  void AccessLocal(const LoopInstruction& instruction) {
    const auto local = locals_.find(instruction.operand);
    if (local == locals_.end()) return stack_.push_back({Change::kInvariant});
    if (instruction.opcode == kLocalGet) return stack_.push_back(local->second);
    const LoopValue value = Pop();
    local->second = instruction.runs_always ? value : LoopValue{};
    if (instruction.opcode == kLocalTee) stack_.push_back(value);
  }

  void Branch(const LoopInstruction& instruction) {
    const Change condition = Pop().change;
    Change& joined = instruction.ends_iteration ? ending_ : inner_;
    joined = std::max(joined, condition);
    has_progress_ |= instruction.ends_iteration && instruction.runs_always &&
                     (IsCounter(condition) || condition == Change::kProgress);
  }

  void Load() {
    const Change address = Pop().change;
    const bool polls = IsInvariant(address) || address == Change::kPolled;
    only_polls_ &= polls;
    if (polls) return stack_.push_back({Change::kPolled});
    stack_.push_back({address == Change::kStepping ? Change::kProgress : Change::kUnknown});
  }

  void Compute(std::uint8_t opcode, int operands) {
    constexpr std::uint8_t kLastI32Comparison = 0x4f;
    constexpr std::uint8_t kI32ShiftLeft = 0x74;
    if (stack_.size() < static_cast<std::size_t>(operands)) return Combine(operands);
    const LoopValue right = stack_.back();
    const LoopValue left = stack_[stack_.size() - operands];
    Combine(operands);
    LoopValue& result = stack_.back();
    const auto [low, high] = std::minmax(left.change, right.change);
    if (opcode <= kLastI32Comparison) {
      if (IsCounter(high)) result.change = Change::kProgress;
    } else if (opcode == kI32Add || opcode == kI32Subtract) {
      if (IsInvariant(low)) result.change = high;
      if (IsInvariant(right.change)) Advance(result, left, right.change);
      if (IsInvariant(left.change) && opcode == kI32Add) Advance(result, right, left.change);
    } else if (opcode == kI32Multiply || opcode == kI32ShiftLeft) {
      if (right.change == Change::kConstant) result.change = left.change;
    }
  }

  static void Advance(LoopValue& sum, const LoopValue& start, Change step) {
    sum.base = start.base;
    sum.step = std::max(start.step.value_or(step), step);
  }

  void Combine(int operands) {
    Change change = Change::kConstant;
    for (int i = 0; i < operands; ++i) change = std::max(change, Pop().change);
    stack_.push_back({IsCounter(change) ? Change::kDerived : change});
  }

  LoopValue Pop() {
    if (stack_.empty()) return {};
    const LoopValue value = stack_.back();
    stack_.pop_back();
    return value;
  }

  std::map<std::uint64_t, LoopValue> locals_;
  std::vector<LoopValue> stack_;  // its top, as far as it is known
  // The conditions of the branches that end the iteration, and of those within it. These matter if
  // they can skip one of the former.
  Change ending_ = Change::kConstant;
  Change inner_ = Change::kConstant;
  bool ends_conditionally_ = false;
  bool has_progress_ = false;
  bool only_polls_ = true;
};

}  // namespace

LoopShape ShapeOf(std::span<const LoopInstruction> body) {
  std::map<std::uint64_t, LoopValue> assigned;
  for (const LoopInstruction& instruction : body) {
    if (instruction.opcode == kLocalSet || instruction.opcode == kLocalTee) {
      assigned[instruction.operand].base = instruction.operand;
    }
  }
  return Iteration(body, Iteration(body, std::move(assigned)).Counters()).Shape();
}

}  // namespace backtab
