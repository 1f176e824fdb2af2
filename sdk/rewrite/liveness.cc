#include "liveness.h"

#include <bit>
#include <utility>

namespace backtab {
namespace {

// Goes through the code backwards. A branch to the start of a loop uses the result of the previous
// round, so there are about as many rounds as loops are nested.
class LivenessAnalysis {
 public:
  explicit LivenessAnalysis(const FunctionCode& code) : code_(code), at_(code.labels.size()) {}

  std::vector<LocalSet> Run() {
    do {
      has_changed_ = false;
      live_ = {};
      for (std::size_t i = code_.instructions.size(); i > 0; --i) Visit(code_.instructions[i - 1]);
    } while (has_changed_);
    return std::move(at_);
  }

 private:
  void Visit(const Instruction& instruction) {
    const std::uint32_t operand = instruction.operand;
    switch (instruction.opcode) {
      case kLocalGet:
        return live_.Insert(operand);
      case kLocalSet:
      case kLocalTee:
        return live_.Erase(operand);
      case kEnd:
        return VisitEnd(operand);
      case kElse:
        // From here on the other path of the `if` is the second branch, not the end.
        pending_.back() = live_;
        live_ = at_[operand];
        return;
      case kIf:
        live_.InsertAll(pending_.back());
        pending_.pop_back();
        return Forget(operand);
      case kTryTable:
        caught_.pop_back();
        return Forget(operand);
      case kBlock:
        return Forget(operand);
      case kLoop:
        has_changed_ |= at_[operand].InsertAll(live_);
        return;
      case kBranch:
        live_ = at_[operand];
        return;
      case kBranchIf:
        live_.InsertAll(at_[operand]);
        return;
      case kBranchTable:
        live_ = AtTargets(operand);
        return;
      case kUnreachable:
      case kReturn:
      case kReturnCall:
      case kReturnCallIndirect:
        live_ = {};
        return;
      case kThrow:
      case kThrowReference:
        live_ = caught_.back();
        return;
      case kCall:
      case kCallIndirect:
        live_.InsertAll(caught_.back());
        return;
      case kResumePoint:
        live_.InsertAll(caught_.back());
        at_[operand] = live_;
        return;
      default:
        return;
    }
  }

  void VisitEnd(std::uint32_t label) {
    const std::uint8_t opcode = code_.labels[label].opcode;
    if (opcode != kLoop) at_[label] = live_;
    if (opcode == kIf) pending_.push_back(live_);
    if (opcode == kTryTable) {
      LocalSet caught = AtTargets(label);
      caught.InsertAll(caught_.back());
      caught_.push_back(std::move(caught));
    }
  }

  LocalSet AtTargets(std::uint32_t label) const {
    LocalSet live;
    for (const std::uint32_t target : code_.labels[label].targets) live.InsertAll(at_[target]);
    return live;
  }

  // Unoptimized functions have thousands of both blocks and locals.
  void Forget(std::uint32_t label) { at_[label] = {}; }

  const FunctionCode& code_;
  std::vector<LocalSet> at_;  // by label: where a branch to it arrives
  LocalSet live_;
  std::vector<LocalSet> pending_;                            // on the other path of each open `if`
  std::vector<LocalSet> caught_ = std::vector<LocalSet>(1);  // at the handlers of the open blocks
  bool has_changed_ = false;
};

}  // namespace

void LocalSet::Insert(std::size_t local) {
  if (local / kBits >= words_.size()) words_.resize(local / kBits + 1);
  words_[local / kBits] |= std::uint64_t{1} << local % kBits;
}

void LocalSet::Erase(std::size_t local) {
  if (local / kBits >= words_.size()) return;
  words_[local / kBits] &= ~(std::uint64_t{1} << local % kBits);
  while (!words_.empty() && words_.back() == 0) words_.pop_back();
}

bool LocalSet::InsertAll(const LocalSet& other) {
  if (other.words_.size() > words_.size()) words_.resize(other.words_.size());
  std::uint64_t added = 0;
  for (std::size_t i = 0; i < other.words_.size(); ++i) {
    added |= other.words_[i] & ~words_[i];
    words_[i] |= other.words_[i];
  }
  return added != 0;
}

std::vector<std::uint32_t> LocalSet::Elements() const {
  std::vector<std::uint32_t> elements;
  for (std::size_t i = 0; i < words_.size(); ++i) {
    for (std::uint64_t word = words_[i]; word != 0; word &= word - 1) {
      elements.push_back(static_cast<std::uint32_t>(i * kBits + std::countr_zero(word)));
    }
  }
  return elements;
}

std::vector<LocalSet> LiveLocals(const FunctionCode& code) { return LivenessAnalysis(code).Run(); }

}  // namespace backtab
