#include "reentry.h"

#include <cstddef>
#include <map>
#include <utility>
#include <vector>

#include "code_writer.h"
#include "function_code.h"
#include "liveness.h"
#include "loops.h"
#include "module_editor.h"
#include "module_writer.h"

namespace backtab {
namespace {

// The preemption point at the head of a loop: CountingCondition, `if`, `call` and `end`.
struct CountedPoint {
  std::uint64_t counter;  // a local
  std::uint64_t callee;
  std::size_t end;
};

struct DispatchLoop {
  std::size_t begin = 0;  // the `loop` instruction
  std::size_t cases = 0;
  std::optional<CountedPoint> point;
};

// Finds the innermost loop around the largest switch of each function.
class DispatchLoopFinder : ModuleEditor {
 public:
  DispatchLoopFinder(std::string_view module, const ReentryOptions& options)
      : ModuleEditor(module), options_(options) {}

  // By function.
  std::map<std::uint64_t, DispatchLoop> Run() {
    if (!Open() || (keeps_offsets() && !options_.may_move_code) || !ReadFunctions()) return {};
    for (auto& [function, loop] : found_) {
      if (loop.point && !preempting_.contains(loop.point->callee)) loop.point.reset();
    }
    return std::move(found_);
  }

 private:
  // Smaller switches are common in code that is no interpreter.
  static constexpr std::size_t kFewestCases = 12;

  struct OpenBlock {
    std::size_t loop = 0;  // where the innermost one begins, if it can be entered again
    // No branch leads into an `if`. clang emits none.
    bool is_in_if = false;
  };

  void ReadFunction(std::size_t place, std::size_t end) override {
    open_ = {OpenBlock{}};
    ModuleReader::ReadFunction(place, end);
  }

  void ReadInstruction(std::size_t place, std::uint8_t opcode) override {
    if (open_.empty()) understood_ = false;
    if (!understood_) return;
    switch (opcode) {
      case kBlock:
      case kIf:
      case kTryTable:
      case kLoop: {
        OpenBlock block = open_.back();
        block.is_in_if |= opcode == kIf;
        if (opcode == kLoop) block.loop = block.is_in_if ? 0 : place;
        open_.push_back(block);
        return Operands(opcode);
      }
      case kEnd:
        return open_.pop_back();
      case kBranchTable:
        return ReadSwitch();
      case kCall:
        if (Number() == options_.preempt) preempting_.insert(function_);
        return;
      default:
        return Operands(opcode);
    }
  }

  void ReadSwitch() {
    std::set<std::uint64_t> targets;
    List([&] { targets.insert(Number()); });
    Number();  // the default
    const std::size_t loop = open_.back().loop;
    if (loop == 0 || targets.size() < kFewestCases || !options_.allowed.contains(function_)) return;
    DispatchLoop& largest = found_[function_];
    if (targets.size() > largest.cases) largest = {loop, targets.size(), PointOf(loop)};
  }

  std::optional<CountedPoint> PointOf(std::size_t loop) {
    const std::size_t resume = std::exchange(position_, loop + 1);
    Type();
    const std::size_t body = position_;
    std::optional<CountedPoint> point;
    if (Byte() == kLocalGet) {
      const std::uint64_t counter = Number();
      const std::string expected = CountingCondition(counter) + std::string{kIf, kNoResult, kCall};
      if (module_.substr(body).starts_with(expected)) {
        position_ = body + expected.size();
        const std::uint64_t callee = Number();
        if (Byte() == kEnd) point = CountedPoint{counter, callee, position_};
      }
    }
    position_ = resume;
    return point;
  }

  const ReentryOptions& options_;
  std::vector<OpenBlock> open_;
  std::set<std::uint64_t> preempting_;
  std::map<std::uint64_t, DispatchLoop> found_;
};

// A local that survives the tail call, and the global that holds it meanwhile.
struct CarriedLocal {
  std::uint32_t local;
  std::uint64_t global;
};

struct ReentryPlan {
  std::uint64_t function;
  std::uint32_t loop;  // its label
  std::optional<CountedPoint> point;
  std::uint64_t reentering;  // a global
  std::vector<CarriedLocal> carried;
};

// The blocks around the loop have `has_resume_point`. As in resumable_function.h, they begin at the
// start of their scope, so that one branch gets from each scope to the next.
class ReentryWriter : CodeWriter {
 public:
  ReentryWriter(const FunctionCode& code, const ReentryPlan& plan, bool has_origins,
                ModuleEditor& editor)
      : CodeWriter(code, has_origins, editor), plan_(plan) {}

  std::pair<std::string, std::vector<CodeOrigin>> Run() {
    for (const Instruction& instruction : code_.instructions) {
      if (BeginsEnclosing(instruction)) path_.push_back(instruction.operand);
    }
    WriteLocals(plan_.point ? code_.locals : code_.locals + char{kI32});
    BranchToNextScope();
    for (const Instruction& instruction : code_.instructions) Write(instruction);
    return {std::move(out_), std::move(origins_)};
  }

 private:
  bool BeginsEnclosing(const Instruction& instruction) const {
    const std::uint8_t opcode = instruction.opcode;
    return (opcode == kBlock || opcode == kLoop || opcode == kTryTable) &&
           code_.labels[instruction.operand].has_resume_point;
  }

  void Write(const Instruction& instruction) {
    if (instruction.origin < skipped_until_) return;
    NoteOrigin(instruction.origin);
    if (!BeginsEnclosing(instruction)) return Copy(instruction);
    if (instruction.opcode == kBlock) return;
    End();
    BeginOriginal(instruction.operand);
    if (instruction.operand != plan_.loop) return BranchToNextScope();
    CountAndReenter();
  }

  void BranchToNextScope() {
    while (code_.labels[path_[next_]].opcode == kBlock) BeginOriginal(path_[next_++]);
    const std::uint32_t before = Begin(kBlock, {});
    AppendInstruction(out_, kGlobalGet, plan_.reentering);
    if (path_[next_++] != plan_.loop) return Branch(kBranchIf, before);
    Begin(kIf, {});
    SetReentering(0);
    for (const auto& [local, global] : plan_.carried) {
      AppendInstruction(out_, kGlobalGet, global);
      AppendInstruction(out_, kLocalSet, local);
    }
    // The preemption point moves here. Within the loop, its call would cost registers.
    if (plan_.point) {
      NoteOrigin(static_cast<std::uint32_t>(plan_.point->end - 1));
      AppendInstruction(out_, kCall, plan_.point->callee);
    }
    Branch(kBranch, before);
    End();
  }

  void CountAndReenter() {
    if (plan_.point) skipped_until_ = plan_.point->end;
    out_ += CountingCondition(plan_.point ? plan_.point->counter : code_.locals.size());
    Begin(kIf, {});
    SetReentering(1);
    for (const auto& [local, global] : plan_.carried) {
      AppendInstruction(out_, kLocalGet, local);
      AppendInstruction(out_, kGlobalSet, global);
    }
    for (std::size_t i = 0; i < code_.parameters; ++i) AppendZero(out_, code_.locals[i]);
    AppendInstruction(out_, kReturnCall, plan_.function);
    End();
  }

  void SetReentering(std::int32_t value) {
    AppendConstant(out_, value);
    AppendInstruction(out_, kGlobalSet, plan_.reentering);
  }

  const ReentryPlan& plan_;
  std::vector<std::uint32_t> path_;  // the labels from the outermost block to the loop
  std::size_t next_ = 0;             // the first of them that no branch leads to yet
  std::size_t skipped_until_ = 0;    // an offset in the module
};

class ReentryRewriter : ModuleEditor {
 public:
  ReentryRewriter(std::string_view module, std::map<std::uint64_t, DispatchLoop> loops)
      : ModuleEditor(module),
        loops_(std::move(loops)),
        context_{module, types(), function_types(), {}, calls_, false} {}

  std::optional<Reentry> Run() {
    if (loops_.empty() || !Open()) return std::nullopt;
    for (const Global& global : globals()) context_.globals += module_[global.mutability - 1];
    calls_.functions.resize(function_types().size(), UnwindRole::kNone);
    calls_.types.resize(types().size(), UnwindRole::kNone);
    reentering_ = AddGlobal(0);
    if (!ReadFunctions() || !edited()) return std::nullopt;
    return Reentry{Write(), reentering_};
  }

 private:
  void ReadFunction(std::size_t /*place*/, std::size_t end) override {
    const std::size_t begin = std::exchange(position_, end);
    const auto found = loops_.find(function_);
    if (found == loops_.end()) return;
    const DispatchLoop& loop = found->second;
    context_.resumed_loop = loop.begin;
    const FunctionCode code = ReadFunctionCode(context_, function_, begin, end);
    if (!code.is_resumable || !code.resumed_loop) return;
    const std::uint32_t label = *code.resumed_loop;
    LocalSet live = LiveLocals(code)[label];
    // The counter has run out, so it is zero, as in a new call.
    if (loop.point) live.Erase(loop.point->counter);
    std::optional<std::vector<CarriedLocal>> carried = Carry(code, live);
    if (!carried) return;
    const ReentryPlan plan = {function_, label, loop.point, reentering_, std::move(*carried)};
    auto [body, origins] = ReentryWriter(code, plan, keeps_offsets(), *this).Run();
    Splice(begin, end, std::move(body), std::move(origins));
  }

  // Returns nothing if a vector or a reference is live. The host resets an HTTP handler's globals
  // from JavaScript, which cannot access those types.
  std::optional<std::vector<CarriedLocal>> Carry(const FunctionCode& code, const LocalSet& live) {
    std::vector<CarriedLocal> carried;
    std::map<char, std::size_t> used;
    for (const std::uint32_t local : live.Elements()) {
      const char type = code.locals[local];
      if (type < kF64) return std::nullopt;
      std::vector<std::uint64_t>& globals = carriers_[type];
      if (used[type] == globals.size()) globals.push_back(AddGlobalOfType(type));
      carried.push_back({local, globals[used[type]++]});
    }
    return carried;
  }

  const std::map<std::uint64_t, DispatchLoop> loops_;
  UnwindingCalls calls_;  // none
  CodeContext context_;
  std::uint64_t reentering_ = 0;
  std::map<char, std::vector<std::uint64_t>> carriers_;  // globals, by type
};

}  // namespace

std::optional<Reentry> WithReentry(std::string_view module, const ReentryOptions& options) {
  return ReentryRewriter(module, DispatchLoopFinder(module, options).Run()).Run();
}

}  // namespace backtab
