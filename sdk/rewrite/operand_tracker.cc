#include "operand_tracker.h"

#include <algorithm>
#include <utility>

#include "stack_effects.h"

namespace backtab {

std::optional<OperandTracker::Operand> OperandTracker::OperandBelow(std::size_t above) const {
  if (above >= stack_.size()) return std::nullopt;
  return stack_[stack_.size() - 1 - above];
}

void OperandTracker::ReadInstruction(std::size_t place, std::uint8_t opcode) {
  constexpr std::uint8_t kI32Or = 0x72;
  if (opcode >= kLocalGet && opcode <= kLocalTee) return ReadLocalAccess(opcode, Number());
  if (opcode == kI32Constant) {
    const auto value = static_cast<std::uint32_t>(SignedNumber());
    return Push({.kind = Operand::kConstant, .constant = value, .ones = value});
  }
  if (opcode == kCall) return ReadCall(SignatureOf(Number()), 0);
  if (opcode == kCallIndirect) {
    const std::uint64_t type = Number();
    Number();
    understood_ &= type < types().size();
    return ReadCall(understood_ ? types()[type] : Signature{}, 1);
  }
  if (opcode == kI32Add || ReadWideAddend(opcode)) {
    const Operand sum = Sum();
    Pop(2);
    return Push(sum);
  }
  if (opcode == kI32Or || opcode == kSelect) {
    if (opcode == kSelect) Pop();
    const std::uint32_t right = Pop().ones;
    const std::uint32_t left = Pop().ones;
    return Push({.ones = opcode == kSelect ? left & right : left | right});
  }
  const std::uint64_t second = opcode >= kReferencePrefix ? Number() : 0;
  position_ = place + 1;
  Operands(opcode);
  if (opcode == kNop) return;
  if (opcode == kGlobalGet) return Push({});
  const std::optional<StackEffect> effect = EffectOf(opcode, second);
  if (!effect) return stack_.clear();
  Pop(effect->operands);
  if (effect->result != kNoResult) Push({});
}

void OperandTracker::ReadLocalAccess(std::uint8_t opcode, std::uint64_t local) {
  Operand value = {.kind = Operand::kLocal, .local = local};
  if (opcode == kLocalGet) return Push(value);
  const Operand stored = Pop();
  for (Operand& operand : stack_) {
    if (operand.kind != Operand::kLocal || operand.local != local) continue;
    operand.kind = Operand::kComputed;
  }
  value.ones = stored.ones;
  if (opcode == kLocalTee) Push(stored.kind == Operand::kConstant ? stored : value);
}

void OperandTracker::ReadCall(const Signature& signature, std::size_t more_operands) {
  Pop(signature.parameters.size() + more_operands);
  if (signature.results.size() == 1) Push({});
  // Nothing could be inserted behind the first of several results.
  if (signature.results.size() > 1) stack_.clear();
}

// Go adds to its stack pointer in 64 bits: it extends that, adds a constant, and wraps the sum.
// Reads all of this if it begins here, and pushes the constant.
bool OperandTracker::ReadWideAddend(std::uint8_t opcode) {
  constexpr std::uint8_t kI64ExtendUnsigned = 0xad;
  constexpr std::string_view kAddAndWrap = "\x7c\xa7";
  const std::size_t start = position_;
  if (opcode == kI64ExtendUnsigned && Byte() == kI64Constant) {
    const auto addend = static_cast<std::uint32_t>(SignedNumber());
    if (module_.substr(position_).starts_with(kAddAndWrap)) {
      Skip(kAddAndWrap.size());
      Push({.kind = Operand::kConstant, .constant = addend});
      return true;
    }
  }
  position_ = start;
  return false;
}

OperandTracker::Operand OperandTracker::Sum() const {
  Operand left = OperandBelow(1).value_or(Operand{});
  Operand right = OperandBelow(0).value_or(Operand{});
  if (left.kind == Operand::kConstant) std::swap(left, right);
  if (left.kind == Operand::kComputed || right.kind != Operand::kConstant) return {};
  return {.kind = left.kind, .constant = left.constant + right.constant, .local = left.local};
}

OperandTracker::Operand OperandTracker::Pop() {
  const Operand top = OperandBelow(0).value_or(Operand{});
  Pop(1);
  return top;
}

void OperandTracker::Pop(std::size_t count) {
  stack_.resize(stack_.size() - std::min(count, stack_.size()));
}

void OperandTracker::Push(Operand operand) {
  operand.end = position_;
  operand.height = stack_.size();
  stack_.push_back(operand);
}

}  // namespace backtab
