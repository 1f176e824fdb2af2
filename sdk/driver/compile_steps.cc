#include "compile_steps.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string_view>

#include "common_symbols.h"
#include "ir_text.h"
#include "large_functions.h"
#include "single_entry_loops.h"
#include "system.h"
#include "unprototyped_calls.h"

namespace backtab {
namespace {

// A job that compiles ends with "-o OUTPUT -x LANGUAGE SOURCE".
constexpr std::size_t kOutputFromEnd = 4;

bool CompilesToObject(const Job& job) {
  const std::size_t size = job.size();
  return size >= 7 && job[size - 5] == "-o" && job[size - 3] == "-x" &&
         std::ranges::count(job, "-emit-obj") > 0;
}

Job WithOutput(Job job, const std::string& path) {
  job[job.size() - kOutputFromEnd] = path;
  return job;
}

// `options` go first, where the user's can override them.
Job WithOptions(Job job, const std::vector<std::string>& options) {
  job.insert(std::ranges::find(job, "-emit-obj"), options.begin(), options.end());
  return job;
}

// The job with IR in place of its source, and without what only the front end does.
Job WithIrInput(const Job& job, const std::string& path) {
  Job result;
  for (std::size_t i = 0; i < job.size() - 2; ++i) {
    if (job[i] == "-mlink-bitcode-file" || job[i] == "-dependency-file" || job[i] == "-MT") {
      ++i;
    } else if (job[i] != "-discard-value-names") {
      result.push_back(job[i]);
    }
  }
  result.insert(result.end(), {"ir", path});
  return result;
}

bool HasCallsToRecord(const std::string& source, const PassSwitches& switches) {
  return switches.unprototyped_calls ||
         (switches.mismatched_calls && MayDefineVariadicFunction(ReadFile(source).value_or("")));
}

// The module is the first document of LLVM's YAML, indented by two spaces.
std::string ModuleInYaml(std::string_view yaml) {
  std::string module;
  TakeTextLine(yaml);
  while (yaml.starts_with("  ")) module.append(TakeTextLine(yaml).substr(2)).append("\n");
  return module;
}

int CannotWrite(const std::string& path) {
  PrintError("error: cannot write " + path + "\n");
  return 1;
}

// Generates code without LLVM's pass for irreducible control flow. Returns whether the object is
// good: the back end may have given a loop a second entry, and then writes wrong code silently.
bool GenerateWithoutPass(const Job& job, const std::string& directory, const JobRunner& run) {
  const std::string messages = directory + "/machine-code";
  // Duplicating a loop's header, or merging the ends of blocks, would often add entries.
  const Job checked =
      WithOptions(job, {"-mllvm", "-wasm-disable-fix-irreducible-control-flow-pass", "-mllvm",
                        "-disable-early-taildup", "-mllvm", "-disable-tail-duplicate", "-mllvm",
                        "-disable-branch-fold", "-mllvm", "-print-before=wasm-cfg-sort"});
  if (run(checked, messages) != 0) return false;
  std::string warnings;
  if (!HasSingleEntryLoops(ReadFile(messages).value_or(""), warnings)) return false;
  PrintError(warnings);
  return true;
}

// Between optimizing and generating code, does the work of the pass that is too slow.
int CompileLargeFunctions(const Job& job, const std::string& directory, const JobRunner& run) {
  const std::string path = directory + "/optimized.ll";
  const Job first = WithOptions(WithOutput(job, path), {"-mllvm", "-stop-after=indirectbr-expand"});
  if (const int status = run(first, ""); status != 0) return status;
  const std::string module = ModuleInYaml(ReadFile(path).value_or(""));
  const Job second = WithOptions(
      WithIrInput(job, path), {"-disable-llvm-passes", "-mllvm", "-start-after=indirectbr-expand"});
  const std::optional<std::string> repaired =
      HasLargeFunction(module) ? WithSingleEntryLoops(module) : std::nullopt;
  if (repaired && WriteFile(path, *repaired) && GenerateWithoutPass(second, directory, run))
    return 0;
  const int status = WriteFile(path, module) ? run(second, "") : CannotWrite(path);
  // The unchecked object must not stay.
  if (status != 0 && IsFile(job[job.size() - kOutputFromEnd]))
    Remove(job[job.size() - kOutputFromEnd]);
  return status;
}

}  // namespace

bool MayNeedSteps(const std::vector<std::string>& arguments, const PassSwitches& switches) {
  return switches.unprototyped_calls || MayHaveLargeFunctions(arguments) ||
         std::ranges::any_of(arguments, [&](const std::string& argument) {
           return argument == "-fcommon" ||
                  (argument.ends_with(".c") && HasCallsToRecord(argument, switches));
         });
}

int RunInSteps(const Job& job, const PassSwitches& switches, const std::string& directory,
               const JobRunner& run) {
  if (!CompilesToObject(job)) return run(job, "");
  const bool is_large = MayHaveLargeFunctions(job);
  const bool has_scanner = is_large && MayBeHugeScanner(ReadFile(job.back()).value_or(""));
  const bool has_calls = job[job.size() - 2] == "c" && HasCallsToRecord(job.back(), switches);
  const bool has_common = job[job.size() - 2] != "ir" && std::ranges::count(job, "-fcommon") > 0;
  Job rest = job;
  if (has_scanner || has_calls || has_common) {
    const std::string path = directory + "/module.ll";
    Job front_end = WithOptions(WithOutput(job, path), {"-disable-llvm-passes"});
    *std::ranges::find(front_end, "-emit-obj") = "-emit-llvm";
    if (const int status = run(front_end, ""); status != 0) return status;
    std::string module = ReadFile(path).value_or("");
    if (has_scanner) module = WithUnoptimizedScanners(module);
    if (has_calls) module = WithRecordedCalls(module, BaseName(job.back()));
    if (has_common) module = WithoutCommonSymbols(module);
    if (!WriteFile(path, module)) return CannotWrite(path);
    rest = WithIrInput(job, path);
  }
  return is_large ? CompileLargeFunctions(rest, directory, run) : run(rest, "");
}

}  // namespace backtab
