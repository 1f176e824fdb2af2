#include "reentering_function.h"

#include <algorithm>
#include <span>

#include "code_writer.h"
#include "liveness.h"
#include "loops.h"
#include "module_writer.h"
#include "resume_plan.h"
#include "stack_effects.h"

namespace backtab {
namespace {

class ReenteringWriter : CodeWriter {
 public:
  ReenteringWriter(const FunctionCode& code, std::uint64_t function,
                   const std::optional<CountedPoint>& point, bool has_origins,
                   ReentryGlobals& globals)
      : CodeWriter(code, has_origins, globals),
        function_(function),
        point_(point),
        may_repeat_code_(!has_origins && !point),
        globals_(globals),
        plan_(PlanResuming(code, false)),
        live_(LiveLocals(code)) {}

  std::pair<std::string, std::vector<CodeOrigin>> Run() {
    WriteLocals(point_ ? code_.locals : code_.locals + char{kI32});
    BeginScope();
    for (Instructions rest = code_.instructions; !rest.empty();) {
      const Instructions loop = TightLoopAt(rest);
      if (!loop.empty()) {
        WriteTwice(loop);
      } else if (rest[0].origin >= skipped_until_) {
        Write(rest[0]);
      }
      rest = rest.subspan(std::max<std::size_t>(loop.size(), 1));
    }
    return {std::move(out_), std::move(origins_)};
  }

 private:
  using Instructions = std::span<const Instruction>;

  // The loop with which `rest` begins, if it is nested and short, and has no calls or loops.
  Instructions TightLoopAt(Instructions rest) const {
    constexpr std::size_t kLongest = 400;
    if (!may_repeat_code_ || rest[0].opcode != kLoop || WayTo(next_loop_).size() < 2) return {};
    for (std::size_t i = 1; i < std::min(rest.size(), kLongest); ++i) {
      const std::uint8_t opcode = rest[i].opcode;
      if (opcode == kLoop || opcode == kCall || opcode == kCallIndirect) break;
      if (opcode == kEnd && rest[i].operand == rest[0].operand) return rest.first(i + 1);
    }
    return {};
  }

  // Counting can slow a tight loop by a third, so only its first runs and a few later ones count.
  void WriteTwice(Instructions loop) {
    constexpr std::int32_t kFirstRuns = 64, kPeriod = 16;
    const std::uint64_t runs = globals_.AddGlobal(0);
    const std::uint32_t done = Begin(kBlock, code_.labels[loop[0].operand].signature);
    const std::uint32_t counting = Begin(kBlock, {});
    Add(runs, 1);
    AppendInstruction(out_, kGlobalGet, runs);
    AppendConstant(out_, kFirstRuns);
    AppendBytes(out_, {kI32LessUnsigned});
    Branch(kBranchIf, counting);
    AppendInstruction(out_, kGlobalGet, runs);
    AppendBytes(out_, {kI32Constant, kPeriod - 1, kI32And, kI32IsZero});
    Branch(kBranchIf, counting);
    for (const Instruction& instruction : loop) Copy(instruction);
    Branch(kBranch, done);
    End();
    Copy(loop[0]);
    CountAndReenter(std::exchange(next_loop_, 0), runs);
    for (const Instruction& instruction : loop.subspan(1)) Copy(instruction);
    End();
  }

  void Write(const Instruction& instruction) {
    const std::uint8_t opcode = instruction.opcode;
    const std::uint32_t label = instruction.operand;
    NoteOrigin(instruction.origin);
    if (opcode == kResumePoint) {
      next_loop_ = label;
      return End();
    }
    const bool begins = opcode == kBlock || opcode == kLoop || opcode == kTryTable;
    if (!begins || !code_.labels[label].has_resume_point) {
      Copy(instruction);
    } else if (opcode != kBlock) {
      End();
      BeginOriginal(label);
      BeginScope();
    }
    if (opcode == kLoop && next_loop_ != 0) CountAndReenter(std::exchange(next_loop_, 0));
  }

  // The index of each target on the way from the function's start to `label`.
  std::vector<std::uint32_t> WayTo(std::uint32_t label) const {
    std::vector<std::uint32_t> way;
    for (; label != 0; label = plan_.scopes[plan_.targets[label].scope].label)
      way.insert(way.begin(), plan_.targets[label].index);
    return way;
  }

  void BeginScope() {
    const ResumeScope& scope = plan_.scopes[scopes_begun_++];
    BeginEarly(scope.blocks);
    const std::uint64_t way = globals_.GlobalFor(ReentryGlobals::kWay, WayTo(scope.label).size());
    AppendInstruction(out_, kGlobalGet, way);
    Begin(kIf, {});
    if (scope.has_index()) AppendInstruction(out_, kGlobalGet, way);
    Assign(way, 0);
    for (const std::uint32_t local : scope.saved) {
      if (CanCarry(local)) Restore(local);
    }
    // The preemption point moves here. Within the loop, its call would cost registers.
    if (point_ && scopes_begun_ == plan_.scopes.size()) {
      NoteOrigin(static_cast<std::uint32_t>(point_->end - 1));
      AppendInstruction(out_, kCall, point_->callee);
    }
    BranchToTarget(scope);
    End();
  }

  void BranchToTarget(const ResumeScope& scope) {
    // The numbers start at 1.
    std::vector<std::uint32_t> targets = {scope.groups[0].labels[0]};
    if (!scope.has_index()) return Branch(kBranch, levels_[targets[0]]);
    for (const TargetGroup& group : scope.groups)
      targets.insert(targets.end(), group.labels.begin(), group.labels.end());
    BranchTable(targets);
  }

  void CountAndReenter(std::uint32_t resume_point, std::optional<std::uint64_t> runs = {}) {
    const std::vector<std::uint32_t> live = live_[resume_point].Elements();
    if (!std::ranges::all_of(live, [this](std::uint32_t local) { return CanCarry(local); })) return;
    if (point_) skipped_until_ = point_->end;
    out_ += CountingCondition(point_ ? point_->counter : code_.locals.size());
    Begin(kIf, {});
    std::size_t depth = 0;
    for (const std::uint32_t index : WayTo(resume_point))
      Assign(globals_.GlobalFor(ReentryGlobals::kWay, depth++), index + 1);
    for (const std::uint32_t local : live) Save(local);
    // The same run continues.
    if (runs) Add(*runs, -1);
    for (std::size_t i = 0; i < code_.parameters; ++i) AppendZero(out_, code_.locals[i]);
    AppendInstruction(out_, kReturnCall, function_);
    End();
  }

  bool CanCarry(std::uint32_t local) const { return code_.locals[local] >= kV128; }

  // A vector has two halves.
  std::uint64_t CarrierOf(std::uint32_t local, std::uint8_t half) {
    const auto use = SizeOf(code_.locals[local]) == 4 ? ReentryGlobals::kNarrowValue
                                                      : ReentryGlobals::kWideValue;
    auto& numbers = carriers_[use];
    return globals_.GlobalFor(use,
                              numbers.try_emplace({local, half}, numbers.size()).first->second);
  }

  void Save(std::uint32_t local) {
    const char type = code_.locals[local];
    const std::uint8_t halves = type == kV128 ? 2 : 1;
    for (std::uint8_t half = 0; half < halves; ++half) {
      AppendInstruction(out_, kLocalGet, local);
      if (type == kF32) AppendBytes(out_, {kBitsOfF32});
      if (type == kF64) AppendBytes(out_, {kBitsOfF64});
      if (type == kV128) AppendBytes(out_, {kVectorPrefix, kExtractLane64, half});
      AppendInstruction(out_, kGlobalSet, CarrierOf(local, half));
    }
  }

  void Restore(std::uint32_t local) {
    const char type = code_.locals[local];
    AppendInstruction(out_, kGlobalGet, CarrierOf(local, 0));
    if (type == kF32) AppendBytes(out_, {kF32FromBits});
    if (type == kF64) AppendBytes(out_, {kF64FromBits});
    if (type == kV128) {
      AppendBytes(out_, {kVectorPrefix, kSplat64});
      AppendInstruction(out_, kGlobalGet, CarrierOf(local, 1));
      AppendBytes(out_, {kVectorPrefix, kReplaceLane64, 1});
    }
    AppendInstruction(out_, kLocalSet, local);
  }

  void Add(std::uint64_t global, std::int32_t value) {
    AppendInstruction(out_, kGlobalGet, global);
    AppendConstant(out_, value);
    AppendInstruction(out_ += char{kI32Add}, kGlobalSet, global);
  }

  void Assign(std::uint64_t global, std::uint32_t value) {
    AppendConstant(out_, static_cast<std::int32_t>(value));
    AppendInstruction(out_, kGlobalSet, global);
  }

  const std::uint64_t function_;
  const std::optional<CountedPoint>& point_;
  const bool may_repeat_code_;  // The debugger expects one place for each address.
  ReentryGlobals& globals_;
  const ResumePlan plan_;
  const std::vector<LocalSet> live_;
  // The numbers of the globals, by local and half.
  std::map<ReentryGlobals::Use, std::map<std::pair<std::uint32_t, int>, std::size_t>> carriers_;
  std::size_t scopes_begun_ = 0;
  std::uint32_t next_loop_ = 0;    // the resume point whose loop has not begun yet, if any
  std::size_t skipped_until_ = 0;  // an offset in the module
};

}  // namespace

std::uint64_t ReentryGlobals::GlobalFor(Use use, std::size_t number) {
  const auto [global, is_new] = added_globals_.try_emplace({use, number});
  if (is_new) global->second = AddGlobalOfType(use == kWideValue ? char{kI64} : char{kI32});
  return global->second;
}

std::pair<std::string, std::vector<CodeOrigin>> WriteReentering(
    const FunctionCode& code, std::uint64_t function, const std::optional<CountedPoint>& point,
    bool has_origins, ReentryGlobals& globals) {
  return ReenteringWriter(code, function, point, has_origins, globals).Run();
}

}  // namespace backtab
