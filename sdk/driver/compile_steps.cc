#include "compile_steps.h"

#include <algorithm>
#include <array>
#include <optional>
#include <vector>

#include "../rewrite/call_records.h"
#include "assembly_operands.h"
#include "common_symbols.h"
#include "compilation.h"
#include "coroutines.h"
#include "coverage.h"
#include "forced_inlining.h"
#include "handler_loops.h"
#include "handler_phis.h"
#include "ir_text.h"
#include "label_addresses.h"
#include "large_functions.h"
#include "named_sections.h"
#include "sanitizers.h"
#include "setjmp_accesses.h"
#include "setjmp_cleanups.h"
#include "single_entry_loops.h"
#include "syscall_types.h"
#include "system.h"
#include "tail_call_arguments.h"
#include "thread_local_calls.h"
#include "unprototyped_calls.h"
#include "vector_selection.h"
#include "wrapping_indexes.h"

namespace backtab {
namespace {

// Marks a module with edits that link-time optimization would undo. It survives in bitcode.
constexpr std::string_view kWithoutLto = "!backtab.without_lto = !{}\n";

// Repairs of what the optimizer may or may not produce. Most modules stay the same.
std::string WithRepairedLowering(std::string_view module) {
  return WithSafeVectorOperations(WithSafeHandlerPhis(WithoutLoopsEnteredByHandlers(module)));
}

std::string WithRepairedFrontEnd(const std::string& module, const CompileJob& job) {
  const ModuleCalls calls = FindCalls(module);
  std::string edited = calls.unprototyped.empty() ? module : WithThunks(module, calls);
  if (Mentions(edited, " = common ")) edited = WithoutCommonSymbols(edited);
  if (Mentions(edited, "_ZTW")) edited = WithThreadLocalCallsInHandlers(edited);
  if (HasCoroutine(edited) && !job.Has("+tail-call") && !job.Has("-tail-call"))
    edited = WithTailCallFeature(edited);
  const bool is_edited = edited != module;
  if (is_edited) edited += kWithoutLto;
  // Link-time optimization merges the units.
  const bool has_unit = is_edited || !job.HasPrefix("-flto");
  return edited + CustomSectionInIr(CallRecords::kSection,
                                    calls.variadic_records + (has_unit ? calls.unit_records : ""),
                                    0);
}

std::string WithSanitizerEdits(std::string_view module, const CompileJob& job) {
  const std::string edited = WithUncheckedVariableArguments(WithoutRedzonesInSections(module));
  return job.Optimizes() ? edited : WithoutForcedInliningOfHandlers(edited);
}

struct LateEdit {
  Stage stage;
  std::string (*apply)(std::string_view module);
};

// The edits that the unoptimized `module` can need, apart from those repairs. Each rules out
// link-time optimization.
std::vector<LateEdit> LateEdits(std::string_view module, const CompileJob& job,
                                const PassSwitches& switches) {
  std::vector<LateEdit> edits;
  if (FindSanitizers(job.options).address && Mentions(module, " cleanupret "))
    edits.push_back({Stage::kOptimized, WithFramesKeptForHandlers});
  if (HasSetjmpAndCleanups(module)) edits.push_back({Stage::kOptimized, WithJumpsPastCleanups});
  if (switches.simulation && HasSetjmpAndHandlers(module))
    edits.push_back({Stage::kOptimized, WithProbedAccesses});
  if (HasCoroutine(module) || HasAddedTailCallFeature(module))
    edits.push_back({Stage::kOptimized, WithoutAddedTailCalls});
  // In link-time optimization, one such module would give all others tail calls.
  if (job.Has("+tail-call") || job.Has("bleeding-edge") || HasTailCallFeature(module))
    edits.push_back({Stage::kLowered, WithSafeTailCallArguments});
  return edits;
}

// Generates code without LLVM's pass for irreducible control flow. Returns whether the output is
// good: the back end may have given a loop a second entry, and then writes wrong code silently.
bool FinishWithoutPass(Compilation& unit) {
  const std::string earlier = std::exchange(unit.later_messages(), "");
  // Duplicating a loop's header, or merging the ends of blocks, would often add entries.
  unit.Finish({"-mllvm", "-wasm-disable-fix-irreducible-control-flow-pass", "-mllvm",
               "-disable-early-taildup", "-mllvm", "-disable-tail-duplicate", "-mllvm",
               "-disable-branch-fold", "-mllvm", "-print-before=wasm-cfg-sort"});
  const std::string printed = std::exchange(unit.later_messages(), earlier);
  return unit.status() == 0 && HasSingleEntryLoops(printed, unit.later_messages());
}

// The steps after the front end.
class BackEnd {
 public:
  BackEnd(Compilation& unit, const PassSwitches& switches, bool may_be_large)
      : edits_(LateEdits(unit.module(), unit.job(), switches)),
        must_be_lowered_(MentionsAny(unit.module(), {" = catchswitch ", "@setjmp("}) ||
                         MayGetWideMask(unit.module())),
        may_need_repair_(must_be_lowered_ || MayGetMinimum(unit.module())),
        may_be_large_(may_be_large) {
    const CompileJob& job = unit.job();
    // No pass adds to such a source what would need a repair.
    const bool stays_unchanged = !job.Optimizes() && job.language != "ir" && edits_.empty() &&
                                 !Mentions(unit.module(), "@setjmp(");
    repair_stage_ = stays_unchanged ? Stage::kUnoptimized : Stage::kLowered;
  }

  void Run(Compilation& unit) const {
    if (unit.job().WritesObjectForLto() && TryLto(unit)) return;
    if (unit.job().WritesObjectForLto()) unit.job().DropLto();
    Edit(unit, Stage::kOptimized);
    if (may_be_large_ && !unit.job().WritesIr() && TryLargeFunctions(unit)) return;
    if (may_need_repair_ && !must_be_lowered_ && edits_.empty() && TryWithoutMinimum(unit)) return;
    Edit(unit, Stage::kLowered);
    unit.Finish();
  }

 private:
  // IR that is written for later gets the edits of the back end when it is optimized. The job that
  // compiles it repeats them.
  static void Apply(Compilation& unit, const LateEdit& edit) {
    unit.RunUntil(unit.job().WritesIr() ? std::min(edit.stage, Stage::kOptimized) : edit.stage);
    unit.module() = edit.apply(unit.module());
  }

  void Edit(Compilation& unit, Stage stage) const {
    for (const LateEdit& edit : edits_) {
      if (edit.stage == stage) Apply(unit, edit);
    }
    if (stage == Stage::kLowered && may_need_repair_)
      Apply(unit, {repair_stage_, WithRepairedLowering});
  }

  // The linker cannot edit IR, but it can do without optimizing (lto_check.h). So bitcode must be
  // right as it is.
  bool TryLto(Compilation& unit) const {
    if (!edits_.empty() || Mentions(unit.module(), kWithoutLto)) return false;
    Compilation bitcode = unit;
    bitcode.Finish();
    if (may_need_repair_ && bitcode.status() == 0 && IsFile(unit.job().output)) {
      Compilation check = unit.OfOptimizedIr(unit.job().output);
      check.RunUntil(Stage::kLowered);
      if (check.status() != 0 || NeedsRepair(check.module())) return false;
    }
    unit = std::move(bitcode);
    return true;
  }

  // Many files compare floating-point numbers, and few get a minimum of vectors. Checking their
  // object is cheaper than another step.
  bool TryWithoutMinimum(Compilation& unit) const {
    const CompileJob& job = unit.job();
    if (job.action != "-emit-obj" || IsStream(job.output) || repair_stage_ != Stage::kLowered)
      return false;
    Compilation direct = unit;
    direct.Finish();
    const std::optional<std::string> object =
        IsFile(job.output) ? ReadFile(job.output) : std::nullopt;
    if (!object || MayHaveMinimum(*object)) return false;
    unit = std::move(direct);
    return true;
  }

  // Does the work of the pass that is too slow for them.
  bool TryLargeFunctions(Compilation& unit) const {
    unit.RunUntil(Stage::kBranchesExpanded);
    if (!HasLargeFunction(unit.module()) || IsStream(unit.job().output)) return false;
    std::optional<std::string> module = WithSingleEntryLoops(unit.module());
    if (!module) return false;
    Compilation fast = unit;
    fast.module() = std::move(*module);
    Edit(fast, Stage::kLowered);
    if (!FinishWithoutPass(fast)) return false;
    unit = std::move(fast);
    return true;
  }

  std::vector<LateEdit> edits_;
  bool must_be_lowered_;
  bool may_need_repair_;
  bool may_be_large_;
  Stage repair_stage_;
};

// If LLVM splits an optimized coroutine, it can write IR that it refuses to read. The coroutines
// are then split first, which keeps more variables in memory.
void RunWithCoroutines(const BackEnd& back_end, Compilation& unit) {
  Compilation unoptimized = unit;
  back_end.Run(unit);
  if (unit.status() == 0) return;
  unit = std::move(unoptimized);
  unit.module() = WithForcedInliningDeferred(unit.module());
  unit.SplitCoroutines();
  unit.module() = WithForcedInliningRestored(unit.module());
  back_end.Run(unit);
}

// Only a job that has read the source can give the back end's messages their places, apply pragmas
// to them, and report on the whole compilation. Such a job then runs too, and its code is dropped.
CompileResult ReportOf(Compilation& unit, CompileJob job, const std::string& directory,
                       const JobRunner& run) {
  CompileResult steps = {unit.status(), unit.input_messages() + unit.later_messages()};
  const bool has_more_to_say =
      steps.status == 0 &&
      (Mentions(unit.module(), R"("dontcall-warn")") ||
       std::ranges::any_of(std::array{"-ftime-trace=", "-opt-record-file", "-stack-usage-file"},
                           [&](const char* option) { return job.HasPrefix(option); }));
  if ((unit.later_messages().empty() && !has_more_to_say) || IsStream(job.input) ||
      !IsFile(job.input)) {
    return steps;
  }
  job.output = directory + "/unedited";
  job.DropWithValue("-split-dwarf-output");
  job.Drop("-coverage-notes-file=");
  const std::string messages = directory + "/unedited-messages";
  const int status = run(job.ToJob(), messages);
  // LLVM can crash without the edits.
  if (status != 1 && (status != 0 || steps.status != 0)) return steps;
  return {status, ReadFile(messages).value_or("")};
}

}  // namespace

CompileResult CompileInSteps(CompileJob job, const PassSwitches& switches,
                             const std::string& directory, const JobRunner& run) {
  const bool is_source = job.language != "ir";
  const bool counts_regions = is_source && CountsEachRegion(job.options, switches);
  if (counts_regions) job.Add({"-mllvm", kFlagForEachRegion});
  // ThinLTO would leave the vectorizer to the linker, which has it on for all files or for none.
  if (job.Has(kVectorizeLoops))
    std::ranges::replace(job.options, std::string("-flto=thin"), "-flto=full");
  const bool may_be_large = MayHaveLargeFunctions(job.ToJob());

  Compilation unit(job, directory, run);
  const Job front_end = unit.StepTo(Stage::kUnoptimized).ToJob();
  unit.RunUntil(Stage::kUnoptimized);
  if (is_source && unit.status() == 0) {
    std::string& module = unit.module();
    module = WithSyscallTypes(std::move(module), front_end, directory, run);
    if (counts_regions) module = WithCountersForFlags(module);
    module = WithSectionEntriesKept(WithNumberedLabels(std::move(module)));
    module = WithRepairedFrontEnd(WithOperandsInRegisters(std::move(module)), job);
    if (FindSanitizers(job.options).address) module = WithSanitizerEdits(module, job);
    if (may_be_large && MayBeHugeScanner(ReadFile(job.input).value_or("")))
      module = WithUnoptimizedScanners(module);
  }
  if (job.Optimizes())
    unit.module() = WithScalarWrappingLoops(unit.module(), job.HasPrefix("-flto"));

  if (job.WritesIr() && job.Has("-disable-llvm-passes")) {
    // As with -save-temps, a later job optimizes.
    unit.Finish();
  } else if (const BackEnd back_end(unit, switches, may_be_large); HasCoroutine(unit.module())) {
    RunWithCoroutines(back_end, unit);
  } else {
    back_end.Run(unit);
  }

  CompileResult result = ReportOf(unit, job, directory, run);
  // As with clang, no output survives an error, not even an earlier one.
  if (result.status != 0 && !IsStream(job.output) && IsFile(job.output)) Remove(job.output);
  return result;
}

bool NeedsRepair(std::string_view module) {
  return HasCleanupThatStopsJumps(module) || WithRepairedLowering(module) != module ||
         (HasTailCallFeature(module) && WithSafeTailCallArguments(module) != module);
}

}  // namespace backtab
