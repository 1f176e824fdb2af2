#include "compile_steps.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <filesystem>
#include <optional>
#include <string_view>

#include "../rewrite/call_records.h"
#include "common_symbols.h"
#include "coverage.h"
#include "ir_text.h"
#include "large_functions.h"
#include "object_file.h"
#include "sanitizers.h"
#include "setjmp_accesses.h"
#include "setjmp_cleanups.h"
#include "single_entry_loops.h"
#include "system.h"
#include "unprototyped_calls.h"

namespace backtab {
namespace {

// A job that compiles ends with "-o OUTPUT -x LANGUAGE SOURCE".
constexpr std::size_t kOutputFromEnd = 4;

// The option that tells a job what to write.
bool IsAction(const std::string& option) {
  return option == "-emit-obj" || option == "-emit-llvm-bc";
}

bool IsOptionOfLto(const std::string& option) { return option.starts_with("-flto"); }

Job WithoutLto(Job job) {
  if (std::erase_if(job, IsOptionOfLto) > 0) std::ranges::replace_if(job, IsAction, "-emit-obj");
  return job;
}

// C++ with -fwhole-program-vtables cannot do without link-time optimization.
bool CompilesToObject(const Job& job) {
  const std::size_t size = job.size();
  return size >= 7 && job[size - 5] == "-o" && job[size - 3] == "-x" &&
         std::ranges::count(WithoutLto(job), "-emit-obj") > 0 &&
         (job[size - 2] == "c" || std::ranges::count(job, "-fwhole-program-vtables") == 0);
}

Job WithOutput(Job job, const std::string& path) {
  job[job.size() - kOutputFromEnd] = path;
  return job;
}

// `options` go first, where the user's can override them.
Job WithOptions(Job job, const std::vector<std::string>& options) {
  job.insert(std::ranges::find_if(job, IsAction), options.begin(), options.end());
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

int GenerateObject(const Job& job, bool is_large, const std::string& directory,
                   const JobRunner& run) {
  return is_large && std::ranges::none_of(job, IsOptionOfLto)
             ? CompileLargeFunctions(job, directory, run)
             : run(job, "");
}

Job WithIrOutput(const Job& job, const std::string& path) {
  Job result = WithOutput(WithoutLto(job), path);
  std::ranges::replace_if(result, IsAction, "-emit-llvm");
  return result;
}

int CompileWithEdits(const Job& job, const PassSwitches& switches, bool is_large, bool has_scanner,
                     const std::string& directory, const JobRunner& run) {
  const std::string path = directory + "/module.ll";
  const Job front_end = WithIrOutput(WithOptions(job, {"-disable-llvm-passes"}), path);
  if (const int status = run(front_end, ""); status != 0) return status;
  std::string original = ReadFile(path).value_or("");
  if (std::ranges::count(job, kFlagForEachRegion) > 0) original = WithCountersForFlags(original);
  const ModuleCalls calls = FindCalls(original);
  std::string module = WithoutCommonSymbols(WithThunks(original, calls));
  // Link-time optimization would undo these edits, or inline more cleanups.
  const bool calls_setjmp = module.find("@setjmp(") != std::string::npos;
  Job rest = WithIrInput(module != original || calls_setjmp ? WithoutLto(job) : job, path);
  const bool has_lto = std::ranges::any_of(rest, IsOptionOfLto);
  const bool has_asan = FindSanitizers(job).address;
  if (has_asan) module = WithUncheckedVariableArguments(WithoutRedzonesInSections(module));
  if (has_scanner) module = WithUnoptimizedScanners(module);
  module += CustomSectionInIr(CallRecords::kSection,
                              calls.variadic_records + (has_lto ? "" : calls.unit_records), 0);
  if (!WriteFile(path, module)) return CannotWrite(path);
  const bool has_cleanups = HasSetjmpAndCleanups(module);
  const bool probes = switches.simulation && HasSetjmpAndHandlers(module);
  const bool keeps_frames = has_asan && module.find(" cleanupret ") != std::string::npos;
  if (has_cleanups || probes || keeps_frames) {
    const std::string inlined = directory + "/inlined.ll";
    if (const int status = run(WithIrOutput(rest, inlined), ""); status != 0) return status;
    module = ReadFile(inlined).value_or("");
    if (keeps_frames) module = WithFramesKeptForHandlers(module);
    if (has_cleanups) module = WithJumpsPastCleanups(module);
    if (!WriteFile(path, probes ? WithProbedAccesses(module) : module)) return CannotWrite(path);
    rest = WithOptions(rest, {"-disable-llvm-passes"});
  }
  return GenerateObject(rest, is_large, directory, run);
}

bool IsStream(std::string_view output) {
  return output == "-" || output.starts_with("/dev/std") || output.starts_with("/dev/fd/") ||
         output.starts_with("/proc/");
}

std::string DumpDirectory(const std::string& directory) { return directory + "/dump"; }

// LLVM chooses the name of the file.
std::string TakeDump(const std::string& directory) {
  const std::optional<std::string> name = FirstInDirectory(directory);
  if (!name) return "";
  std::string module = ReadFile(directory + "/" + *name).value_or("");
  Remove(directory + "/" + *name);
  return module;
}

bool CompleteObject(const Attempt& attempt, std::string_view module) {
  std::string object = ReadFile(attempt.object).value_or("");
  if (!attempt.is_c) {
    return object.find(IsBitcode(object) ? "setjmp" : "__wasm_setjmp") == std::string::npos &&
           !MayDefineVariadicFunction(ReadFile(attempt.source).value_or(""), object);
  }
  const ModuleCalls calls = FindCalls(module);
  if (module.empty() || !calls.unprototyped.empty() || HasSetjmpAndCleanups(module)) return false;
  if (IsBitcode(object)) return calls.variadic_records.empty();
  AppendCustomSection(object, CallRecords::kSection, calls.variadic_records + calls.unit_records);
  return WriteFile(attempt.object, object);
}

}  // namespace

std::optional<Attempt> AttemptWithoutJobs(const std::vector<std::string>& arguments, bool is_cpp) {
  Attempt attempt;
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const std::string& argument = arguments[i];
    const auto is_any = [&](std::initializer_list<std::string_view> options) {
      return std::ranges::count(options, argument) > 0;
    };
    if (is_any({"-o", "-MF", "-MJ", "-MT", "-MQ", "-I", "-D", "-isystem", "-iquote", "-include"})) {
      if (++i < arguments.size() && argument == "-o") attempt.object = arguments[i];
    } else if (is_any({"-", "-E", "-S", "-M", "-MM", "-fsyntax-only", "-fcommon"}) ||
               (argument.starts_with("--") && argument.find('=') == std::string::npos) ||
               std::ranges::any_of(
                   std::array{"-x", "-o", "-emit", "-save-temps", "-print", "--output",
                              "--language"},
                   [&](const char* start) { return argument.starts_with(start); })) {
      return std::nullopt;
    } else if (!argument.starts_with('-')) {
      if (!attempt.source.empty()) return std::nullopt;
      attempt.source = argument;
    }
  }
  const std::filesystem::path source = attempt.source;
  const std::string extension = source.extension();
  if (std::ranges::count(std::array{".c", ".cc", ".cpp", ".cxx"}, extension) == 0 ||
      IsStream(attempt.object) || !IsFile(attempt.source) || MayHaveLargeFunctions(arguments)) {
    return std::nullopt;
  }
  attempt.is_c = extension == ".c" && !is_cpp;
  if (attempt.object.empty()) attempt.object = source.stem().string() + ".o";
  return attempt;
}

Job CommandOfAttempt(const Attempt& attempt, Job command, const std::string& directory) {
  if (!attempt.is_c || !MakeDirectory(DumpDirectory(directory))) return command;
  // An early pass over the whole module, which differs between LLVM's two pipelines.
  bool optimizes = false;
  for (const std::string& option : command) {
    if (option.starts_with("-O")) optimizes = option != "-O0";
  }
  const auto action = std::ranges::find_if(command, IsAction);
  command.insert(action == command.end() ? command.begin() + 1 : action,
                 {"-mllvm", optimizes ? "-print-before=forceattrs" : "-print-before=always-inline",
                  "-mllvm", "-ir-dump-directory=" + DumpDirectory(directory)});
  return command;
}

bool FinishAttempt(const Attempt& attempt, const PassSwitches& switches,
                   const std::string& directory) {
  const std::string module = TakeDump(DumpDirectory(directory));
  const bool probes = switches.simulation && HasSetjmpAndHandlers(module);
  if (!IsFile(attempt.object) || (!probes && CompleteObject(attempt, module))) return true;
  Remove(attempt.object);
  return false;
}

int RunInSteps(const Job& job, const PassSwitches& switches, const std::string& directory,
               const JobRunner& run) {
  if (!CompilesToObject(job)) return run(job, "");
  const std::string& language = job[job.size() - 2];
  const Attempt attempt = {job.back(), job[job.size() - kOutputFromEnd],
                           language == "c" || language == "cpp-output"};
  const bool is_large = MayHaveLargeFunctions(job);
  const bool has_scanner = is_large && MayBeHugeScanner(ReadFile(job.back()).value_or(""));
  if (!attempt.is_c && !language.starts_with("c++"))
    return GenerateObject(job, is_large, directory, run);
  if (CountsEachRegion(job, switches)) {
    return CompileWithEdits(WithOptions(job, {"-mllvm", kFlagForEachRegion}), switches, is_large,
                            has_scanner, directory, run);
  }
  // A pipe allows no second attempt.
  if (switches.compiles_in_steps || has_scanner || std::ranges::count(job, "-fcommon") > 0 ||
      !IsFile(attempt.source) || IsStream(attempt.object)) {
    return CompileWithEdits(job, switches, is_large, has_scanner, directory, run);
  }
  const int status =
      GenerateObject(CommandOfAttempt(attempt, job, directory), is_large, directory, run);
  if (FinishAttempt(attempt, switches, directory) || status != 0) return status;
  return CompileWithEdits(WithOptions(job, {"-w"}), switches, is_large, has_scanner, directory,
                          run);
}

}  // namespace backtab
