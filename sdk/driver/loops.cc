#include "loops.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <utility>

#include "loop_finder.h"
#include "module_writer.h"

namespace backtab {
namespace {

// The kernel reads the clock, so it is called only after some tens of microseconds of the fastest
// loops. An iteration with a call probably takes longer and counts more.
constexpr std::int32_t kIterationsPerCheck = 32'768;
constexpr std::int32_t kWeightOfCalls = 16;

// The types of the values of loads and stores, in the order of their opcodes.
constexpr std::array<char, kLastStoreOpcode - kFirstLoadOpcode + 1> kAccessTypes = {
    kI32, kI64, kF32, kF64, kI32, kI32, kI32, kI32, kI64, kI64, kI64, kI64,
    kI64, kI64, kI32, kI64, kF32, kF64, kI32, kI32, kI64, kI64, kI64};

class LoopPreempter : LoopFinder {
 public:
  LoopPreempter(std::string_view module, const PreemptionPoints& points, bool all_loops,
                bool may_move_code)
      : LoopFinder(module), points_(points), all_loops_(all_loops), may_move_code_(may_move_code) {}

  std::optional<std::string> Run() {
    if (!points_.preempt || !Open()) return std::nullopt;
    counter_ = AddGlobal(kIterationsPerCheck);
    std::string body = {0};
    AppendConstant(body, kIterationsPerCheck);
    AppendInstruction(body, kGlobalSet, counter_);
    AppendInstruction(body, kCall, *points_.preempt);
    AppendBytes(body, {kEnd});
    expired_ = AddFunction("preempt", {}, body);
    if (!ReadFunctions() || !edited()) return std::nullopt;
    return Write();
  }

 private:
  void ReadFunction(std::size_t place, std::size_t end) override {
    if (points_.allowed.contains(function_)) {
      LoopFinder::ReadFunction(place, end);
    } else {
      position_ = end;
    }
  }

  void Found(const Loop& loop) override {
    if ((loop.is_bounded || loop.is_interpreter) && !all_loops_) return;
    const std::string count = Count(loop.has_calls ? kWeightOfCalls : 1);
    if (keeps_offsets() && !may_move_code_) {
      CountInPlace(loop, count);
    } else {
      Splice(loop.body, loop.body, count);
    }
  }

  std::string Count(std::int32_t weight) const {
    std::string code;
    AppendInstruction(code, kGlobalGet, counter_);
    AppendConstant(code, weight);
    AppendBytes(code, {kI32Subtract});
    AppendInstruction(code, kGlobalSet, counter_);
    AppendInstruction(code, kGlobalGet, counter_);
    AppendBytes(code, {kI32Constant, 0, kI32Less, kIf, kNoResult});
    AppendInstruction(code, kCall, expired_);
    AppendBytes(code, {kEnd});
    return code;
  }

  void CountInPlace(const Loop& loop, const std::string& count) {
    const std::string empty_body = {kBranch, 0, kEnd};
    if (module_.substr(loop.body, loop.end - loop.body) == empty_body) {
      const std::string forever = std::string{kLoop, kNoResult} + count + empty_body;
      if (MoveOut(loop.begin, loop.end - 1, {}, forever)) {
        Splice(loop.end - 1, loop.end, {kUnreachable});
      }
      return;
    }
    for (const Movable& movable : loop.movables) {
      if (movable.runs_always && CountAt(movable, count)) return;
    }
    // Every instruction that is large enough can be skipped. A loop's condition is usually at its
    // beginning or at its end.
    const auto counts = [&](const Movable& movable) { return CountAt(movable, count); };
    const auto first = std::ranges::find_if(loop.movables, counts);
    for (auto last = loop.movables.end(); last - first > 1; --last) {
      if (counts(last[-1])) return;
    }
  }

  // Returns whether the instruction has room for a call.
  bool CountAt(const Movable& movable, std::string code) {
    if (module_[movable.begin] == kCall && CountBeforeCall(movable, code)) return true;
    const Signature signature = SignatureAt(movable.begin);
    for (std::size_t i = 0; i < signature.parameters.size(); ++i) {
      AppendInstruction(code, kLocalGet, i);
    }
    code.append(module_, movable.begin, movable.end - movable.begin);
    return MoveOut(movable.begin, movable.end, signature, code);
  }

  // The padding that the linker leaves in a call usually has room for a second one. That adds no
  // frame to a recursion, whose depth is limited.
  bool CountBeforeCall(const Movable& movable, const std::string& count) {
    std::string call;
    AppendInstruction(call, kCall, OperandAt(movable.begin));
    const std::size_t middle = movable.end - call.size();
    if (!MoveOut(movable.begin, middle, {}, count)) return false;
    Splice(middle, movable.end, call);
    return true;
  }

  std::uint64_t OperandAt(std::size_t place) {
    const std::size_t resume = std::exchange(position_, place + 1);
    const std::uint64_t operand = Number();
    position_ = resume;
    return operand;
  }

  Signature SignatureAt(std::size_t place) {
    const auto opcode = static_cast<std::uint8_t>(module_[place]);
    const std::uint64_t operand = OperandAt(place);
    if (opcode == kCall) return SignatureOf(operand);
    if (opcode == kCallIndirect) {
      if (operand >= types().size()) understood_ = false;
      if (!understood_) return {};
      return {types()[operand].parameters + static_cast<char>(kI32), types()[operand].results};
    }
    if (opcode == kI32Constant) return {{}, {kI32}};
    if (opcode == kI64Constant) return {{}, {kI64}};
    const char type = kAccessTypes[opcode - kFirstLoadOpcode];
    return opcode < kFirstStoreOpcode ? Signature{{kI32}, {type}} : Signature{{kI32, type}, {}};
  }

  // Replaces a range by a call of a function that consists of `code`, if that call fits.
  bool MoveOut(std::size_t begin, std::size_t end, const Signature& signature,
               const std::string& code) {
    const auto known = moved_.find(code);
    std::string call;
    AppendInstruction(call, kCall, known != moved_.end() ? known->second : function_types().size());
    if (call.size() > end - begin) return false;
    if (known == moved_.end()) {
      moved_[code] = AddFunction("loop", signature, '\0' + code + static_cast<char>(kEnd));
    }
    call.resize(end - begin, kNop);
    Splice(begin, end, call);
    return true;
  }

  const PreemptionPoints& points_;
  const bool all_loops_;
  const bool may_move_code_;
  std::uint64_t counter_ = 0;                   // a global
  std::uint64_t expired_ = 0;                   // the function that resets it and calls the kernel
  std::map<std::string, std::uint64_t> moved_;  // added functions, by their code
};

}  // namespace

std::optional<std::string> WithPreemptedLoops(std::string_view module,
                                              const PreemptionPoints& points, bool all_loops,
                                              bool may_move_code) {
  return LoopPreempter(module, points, all_loops, may_move_code).Run();
}

}  // namespace backtab
