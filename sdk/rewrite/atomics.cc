#include "atomics.h"

#include <cstddef>
#include <map>
#include <utility>
#include <vector>

#include "atomic_access.h"
#include "module_editor.h"
#include "module_writer.h"

namespace backtab {
namespace {

class Lowering : ModuleEditor {
 public:
  Lowering(std::string_view module, const PreemptionPoints& points)
      : ModuleEditor(module), points_(points) {}

  std::optional<std::string> Run() {
    if (!Open() || !ReadFunctions() || !edited()) return std::nullopt;
    return Write();
  }

 private:
  void ReadFunction(std::size_t /*place*/, std::size_t end) override {
    const std::size_t begin = position_;
    const std::uint64_t groups = Number();
    const std::size_t after_count = position_;
    position_ = begin;
    scratch_ = ScratchLocals(SignatureOf(function_).parameters.size() + ReadLocals());
    const std::size_t after_locals = position_;
    preempt_ = points_.allowed.contains(function_) ? points_.preempt : std::nullopt;
    pushes_.clear();
    ReadInstructions(end);
    if (scratch_.groups() == 0) return;
    std::string declaration;
    AppendNumber(declaration, groups + scratch_.groups());
    declaration.append(module_, after_count, after_locals - after_count);
    Splice(begin, after_locals, declaration + scratch_.Declaration());
  }

  void ReadInstruction(std::size_t place, std::uint8_t opcode) override {
    constexpr std::uint8_t kFence = 0x03;
    if (opcode != kAtomicPrefix) {
      const bool only_pushes =
          opcode == kLocalGet || opcode == kI32Constant || opcode == kI64Constant;
      if (!only_pushes) pushes_.clear();
      if (only_pushes || opcode == kLocalTee) pushes_.push_back(place);
      return Operands(opcode);
    }
    const std::uint8_t atomic = Byte();
    if (atomic == kFence) {
      Skip(1);
      pushes_.clear();
      return Replace(place, keeps_offsets() ? std::string(3, kNop) : std::string());
    }
    // The others are memory.atomic.wait and notify, which are written by hand.
    if (!AtomicAccess::IsOne(atomic)) {
      pushes_.clear();
      return MemoryArgument();
    }
    Number();
    const AtomicAccess access = {atomic, Number()};
    if (keeps_offsets()) return Replace(place, OfSameSize(access, place));
    AccessOperands operands;
    bool is_used = true;
    if (!access.loads() && !access.stores()) {
      operands = TakeOperands(access, place);
      is_used = position_ >= module_.size() || module_[position_] != kDrop;
      if (!is_used) ++position_;
    }
    Replace(place, OrdinaryInstructions(access, std::move(operands), is_used, scratch_, preempt_));
    pushes_.clear();
  }

  // Finds what pushes the operands of an instruction at `place`, which moves to where those begin
  // that can be taken away.
  AccessOperands TakeOperands(const AtomicAccess& access, std::size_t& place) {
    AccessOperands operands;
    const auto last = [&] {
      return std::string(module_.substr(pushes_.back(), place - pushes_.back()));
    };
    const auto take = [&](std::string& push) {
      if (pushes_.empty() || module_[pushes_.back()] == kLocalTee) return false;
      push = last();
      place = pushes_.back();
      pushes_.pop_back();
      return true;
    };
    if (access.compares() && !take(operands.replacement)) return operands;
    if (!take(operands.operand) || pushes_.empty()) return operands;
    operands.address = last();
    if (operands.address[0] == kLocalTee) operands.address[0] = kLocalGet;
    return operands;
  }

  // What takes the place of an instruction that was just read.
  std::string OfSameSize(const AtomicAccess& access, std::size_t place) {
    std::string code;
    if (access.stores() || (access.loads() && !preempt_)) {
      AppendBytes(code, {kNop, access.ordinary_opcode()});
      code.append(module_, place + code.size(), position_ - place - code.size());
      return code;
    }
    const auto [entry, is_new] = added_.try_emplace({access, preempt_.has_value()});
    if (is_new) {
      entry->second =
          AddFunction("atomic", SignatureOfFunction(access), BodyOfFunction(access, preempt_));
    }
    AppendInstruction(code, kCall, entry->second, 3);
    // Only with millions of functions does a call not fit.
    if (code.size() > position_ - place) understood_ = false;
    code.resize(position_ - place, kNop);
    return code;
  }

  const PreemptionPoints& points_;
  // Added functions, by their access and by whether they are a preemption point.
  std::map<std::pair<AtomicAccess, bool>, std::uint64_t> added_;

  // The function that is being read.
  std::optional<std::uint64_t> preempt_;
  ScratchLocals scratch_{0};
  std::vector<std::size_t> pushes_;  // places of those before that push a local or a constant
};

}  // namespace

std::optional<std::string> WithoutAtomics(std::string_view module, const PreemptionPoints& points) {
  return Lowering(module, points).Run();
}

}  // namespace backtab
