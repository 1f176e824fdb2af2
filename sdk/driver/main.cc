// The compiler driver behind `backtab c++` and `backtab cc`: clang's command line in, WASI 0.2
// components out. One program with two names; see command_line.h.
//
// A compile-only call runs clang's jobs (compile_steps.h). A link runs those and wasm-ld into a
// temporary core module, then the component encoder, which needs Node, unless component.h makes
// that superfluous.

#include <algorithm>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "../rewrite/collectors.h"
#include "../rewrite/go_module.h"
#include "../rewrite/link_map.h"
#include "../rewrite/mismatched_calls.h"
#include "../rewrite/module_check.h"
#include "../rewrite/passes.h"
#include "../rewrite/stub_names.h"
#include "../rewrite/threads.h"
#include "clang_arguments.h"
#include "command_line.h"
#include "common_initializers.h"
#include "compile_job.h"
#include "compile_steps.h"
#include "component.h"
#include "configuration.h"
#include "earlier_objects.h"
#include "failing_calls.h"
#include "glibc_behavior.h"
#include "header_cache.h"
#include "input_order.h"
#include "invalid_code.h"
#include "jobs.h"
#include "link_step.h"
#include "lto_check.h"
#include "narrow_long.h"
#include "own_names.h"
#include "placement.h"
#include "response_file.h"
#include "shared_archives.h"
#include "shared_objects.h"
#include "system.h"

namespace backtab {
namespace {

namespace fs = std::filesystem;

// Longer commands go through a response file. Windows takes 32,767 characters, quotes included.
constexpr std::size_t kLongCommand = 20'000;

// For a module that is not valid.
constexpr std::string_view kRemedyBeforePasses =
    "check any assembly in it, or recompile it, if need be at another -O level";
constexpr std::string_view kRemedyAfterPasses = "this is a bug in backtab, so please report it";

// Whether clang would color its messages, if they did not go to a file.
bool WantsColors() {
  return ErrorsGoToTerminal() && EnvironmentVariable("TERM") != "dumb" &&
         EnvironmentVariable("NO_COLOR").empty();
}

class Driver {
 public:
  explicit Driver(const std::string& program)
      : path_(program), program_(BaseName(program)), mode_(ModeOfProgramName(program_)) {}
  Driver(const Driver&) = delete;
  Driver& operator=(const Driver&) = delete;

  ~Driver() {
    if (!temporary_.empty()) Remove(temporary_);
  }

  int Main(const std::vector<std::string>& arguments) {
    if (!Configure()) return 1;
    if (program_.ends_with("-strip")) return Strip(arguments);
    if (arguments.size() > 1 && arguments[0] == "--finish-go") return FinishGo(arguments);
    const std::vector<std::string> words = ExpandResponseFiles(arguments, ReadFile);
    if (const auto at = std::ranges::find(words, kSharedArchiveOption); at != words.end()) {
      const std::string problem =
          WriteSharedArchive({at + 1, words.end()}, configuration_.prefix, Libraries());
      return problem.empty() ? 0 : Fail(problem);
    }
    if (std::ranges::count(words, "--scan-modules") > 0) return ScanModules(words);
    CommandLine command = ParseCommandLine(mode_, words);
    if (command.action == Action::kLink)
      command = ParseCommandLine(mode_, WithNeededLibraries(words, configuration_.prefix));
    switches_ = command.passes;
    if (command.warns_of_narrow_long) added_warnings_ = NarrowLongWarnings(command.arguments);
    caches_headers_ =
        configuration_.single_process.empty() &&
        (command.caches_headers || EnvironmentVariable("BACKTAB_CACHE_HEADERS") == "1");
    switch (command.action) {
      case Action::kRefuse:
        return Fail(command.refusal);
      case Action::kAskLinker:
        return Started(configuration_.linker,
                       Become({configuration_.linker, command.arguments[0]}));
      case Action::kPrintTarget:
        PrintOutput("wasm32-unknown-linux-musl\n");
        return 0;
      case Action::kCompile:
        return Compile(command);
      case Action::kPartialLink:
      case Action::kLink:
        return ProvideSanitizers(command.sanitizers, configuration_) ? Link(command) : 1;
    }
    return Fail("unreachable");
  }

 private:
  int Fail(const std::string& message) const {
    PrintError(program_ + ": error: " + message + "\n");
    return 1;
  }

  // The driver lies in the toolchain's bin directory, one below its configuration.
  bool Configure() {
    const fs::path toolchain = fs::path(OwnPath(path_)).parent_path().parent_path();
    const std::string path = toolchain / "driver.conf";
    const std::optional<std::string> text = ReadFile(path);
    if (!text) {
      Fail("the toolchain is not set up; run ./backtab setup");
      return false;
    }
    std::string problem;
    std::optional<Configuration> configuration = ParseConfiguration(*text, problem);
    if (!configuration) {
      Fail(path + ": " + problem + "; run ./backtab setup");
      return false;
    }
    const std::string wasi_sdk = EnvironmentVariable("WASI_SDK_PATH");
    if (!wasi_sdk.empty() && configuration->wasi_sdk != wasi_sdk) {
      Fail("WASI_SDK_PATH is set, but the toolchain was set up without it; run ./backtab setup");
      return false;
    }
    configuration_ = std::move(*configuration);
    kept_components_ = toolchain / "components";
    header_cache_ = toolchain / "header-cache";
    return true;
  }

  bool MakeTemporary() {
    if (temporary_.empty()) temporary_ = MakeTemporaryDirectory().value_or("");
    return !temporary_.empty();
  }

  // Moves a long command's arguments to a response file.
  std::vector<std::string> Shorten(std::vector<std::string> command) {
    std::size_t length = 0;
    for (const std::string& argument : command) length += argument.size() + 1;
    if (length < kLongCommand || !MakeTemporary()) return command;
    const fs::path path = temporary_ / "arguments";
    if (!WriteFile(path, QuoteResponseFile({command.begin() + 1, command.end()}))) return command;
    return {command[0], "@" + path.string()};
  }

  // Explains a `status` of `program` that the program cannot have explained itself.
  int Started(const std::string& program, int status) const {
    if (status == kCannotStart) return Fail("cannot start " + program + "; run ./backtab setup");
    if (status > 128)
      return Fail(program + " was killed by signal " + std::to_string(status - 128));
    return status;
  }

  JobRunner PlainRunner() {
    return
        [this](const Job& job, const std::string& messages) { return Run(Shorten(job), messages); };
  }

  // Runs clang, or one of its jobs, and prints the messages that are meant for the user.
  int RunCompiler(const Job& job, const JobRunner& run) {
    return RunWithNarrowLongWarnings(job, added_warnings_, temporary_,
                                     [&](const Job& command, const std::string& file) {
                                       return RunWithOwnNames(command, file, temporary_, run);
                                     });
  }

  // Runs clang, or one of its jobs, where that generates no code.
  int RunFrontEnd(Job job) {
    if (!MakeTemporary()) return Run(Shorten(job));
    if (job[1] != "-cc1" && WantsColors()) job.insert(job.begin() + 1, "-fcolor-diagnostics");
    return RunCompiler(job, PlainRunner());
  }

  int RunJob(Job job) {
    // The assembler does not get the features that the compiler adds by itself.
    if (job.size() > 1 && job[1] == "-cc1as") {
      for (const char* feature : {"+exception-handling", "+tail-call"})
        job.insert(job.begin() + 2, {"-target-feature", feature});
    }
    if (GeneratesNoCode(job))
      return job.size() > 1 && job[1] == "-cc1" ? RunFrontEnd(job) : Run(Shorten(job));
    std::optional<CachedHeader> header;
    if (caches_headers_)
      header = ProvideCachedHeader(job, configuration_, header_cache_, temporary_, PlainRunner());
    const JobRunner run_step = [&](const Job& step, const std::string& file) {
      return header ? RunWithCachedHeader(*header, step, file, temporary_, PlainRunner())
                    : Run(Shorten(step), file);
    };
    return RunCompiler(job, [&](const Job& command, const std::string& file) {
      const std::optional<CompileJob> parts = ParseCompileJob(command);
      if (!parts) {
        return Fail("cannot tell what " + job[0] +
                    " would generate; check -Xclang, or set up backtab with a tested LLVM");
      }
      const auto [status, messages] = CompileInSteps(*parts, switches_, temporary_, run_step);
      if (file.empty() || !WriteFile(file, messages)) PrintError(messages);
      return status;
    });
  }

  int Compile(const CommandLine& command) {
    std::vector<std::string> clang = ClangArguments(mode_, configuration_, command, "", "", "");
    // A check of syntax may need a second attempt for each source; see own_names.h.
    const bool needs_jobs =
        command.may_generate_code || ((!configuration_.single_process.empty() ||
                                       std::ranges::count(clang, "-fsyntax-only") > 0) &&
                                      std::ranges::count(clang, "-###") == 0);
    if (needs_jobs && command.has_input) {
      if (!MakeTemporary()) return Fail("cannot make a temporary directory");
      std::vector<Job> jobs;
      const int status = ListJobs(std::move(clang), jobs);
      return status != 0 ? status : RunJobs(std::move(jobs));
    }
    if (!added_warnings_.empty()) return Started(clang[0], RunFrontEnd(clang));
    clang = Shorten(std::move(clang));
    // A response file has to be removed afterwards.
    return Started(clang[0], temporary_.empty() ? Become(clang) : Run(clang));
  }

  // --scan-modules SCANNER: has clang-scan-deps print the C++ modules of a compiler's command.
  int ScanModules(std::vector<std::string> words) {
    const auto scanner = words.erase(std::ranges::find(words, "--scan-modules"));
    if (scanner == words.end() || !IsFile(*scanner))
      return Fail("C++ modules need clang-scan-deps; install it beside " + configuration_.clang);
    const std::string program = *scanner;
    words.insert(words.erase(scanner), {"-w", "-Qunused-arguments"});
    std::vector<std::string> command =
        ClangArguments(mode_, configuration_, ParseCommandLine(mode_, words), "", "", "");
    command.insert(command.begin(), {program, "-format=p1689", "--"});
    return Started(program, Become(command));
  }

  // Asks what the command `clang` would run.
  int ListJobs(std::vector<std::string> clang, std::vector<Job>& jobs) {
    verbose_ = std::ranges::count(clang, "-v") + std::ranges::count(clang, "--verbose") > 0;
    const bool keep_files = std::ranges::any_of(clang, [](const std::string& argument) {
      return argument.starts_with("-save-temps") || argument.starts_with("--save-temps");
    });
    const std::string messages = temporary_ / "messages";
    clang.insert(clang.begin() + 1, "-###");
    if (WantsColors()) clang.insert(clang.begin() + 1, "-fcolor-diagnostics");
    const int status = Run(Shorten(clang), messages);
    JobList list = ParseJobs(ReadFile(messages).value_or(""), verbose_);
    PrintError(list.messages);
    jobs = std::move(list.jobs);
    // clang writes this entry of a compilation database only when it does not list its jobs.
    if (std::ranges::any_of(clang, [](const auto& word) { return word.starts_with("-MJ"); })) {
      std::ranges::replace(clang, std::string("-###"), "-fdriver-only");
      Run(Shorten(clang), messages);
    }
    if (!keep_files) MoveIntermediateFiles(jobs, temporary_);
    return Started(clang[0], status);
  }

  // Like clang, this goes on after a failure, with the jobs that do not depend on it.
  int RunJobs(std::vector<Job> jobs) {
    PrepareForOwnNames(jobs, temporary_, PlainRunner());
    std::set<std::string> missing;
    int result = 0;
    for (const Job& job : jobs) {
      int status = result;
      if (std::ranges::none_of(job, [&](const auto& file) { return missing.contains(file); })) {
        if (verbose_) PrintError(JobLine(job));
        status = Started(job[0], RunJob(job));
      }
      if (status == 0) {
        NoteSource(LinkerOption(job, "-o"), job.back());
      } else {
        missing.insert(LinkerOption(job, "-o"));
        result = status;
      }
    }
    return result;
  }

  // `input` is a source, or the output of an earlier job.
  void NoteSource(const std::string& output, const std::string& input) {
    sources_[output] = sources_.contains(input) ? sources_[input] : input;
    RecordInvalidFunctions(output, sources_[output]);
  }

  // Runs the command `clang`, whose last job is the linker.
  int CompileAndLink(std::vector<std::string> clang) {
    std::vector<Job> jobs;
    int status = ListJobs(std::move(clang), jobs);
    // Without jobs, an option such as -ccc-print-phases has made clang print something instead.
    if (status != 0 || jobs.empty()) return status;
    Job linker = std::move(jobs.back());
    jobs.pop_back();
    status = RunJobs(std::move(jobs));
    if (status != 0) return status;
    return LinkModule(ExpandResponseFiles({linker.begin() + 1, linker.end()}, ReadFile));
  }

  int Link(const CommandLine& command) {
    if (!MakeTemporary()) return Fail("cannot make a temporary directory");
    const bool encode = command.action == Action::kLink && command.component;
    // The linker names the module after its file, and traps print that name.
    const std::string core =
        encode ? (temporary_ / "core" / BaseName(command.output)).string() : command.output;
    const std::string map =
        command.link_map.empty() ? (temporary_ / "link.map").string() : command.link_map;
    const std::string references = (temporary_ / "references").string();
    MakeDirectory(temporary_ / "core");
    links_program_ = command.action == Action::kLink;
    reason_against_processes_ = ReasonAgainstProcesses(command);
    wants_glibc_behavior_ = command.glibc_behavior;

    // Like other linkers: no stale output survives a link that fails.
    if (IsFile(command.output)) Remove(command.output);
    int status =
        CompileAndLink(ClangArguments(mode_, configuration_, command, core, map, references));
    // A partial link is one more object, whose relocations refer to its code as it is.
    if (status != 0 || command.action == Action::kPartialLink) return status;

    const std::string link_map = ReadFile(map).value_or("");
    // llvm-cov cannot read a component.
    const std::string mapping = command.output + ".cov";
    const bool has_mapping =
        link_map.find("__llvm_covmap") != std::string::npos && !mapping.starts_with("/dev/");
    if (has_mapping && !WriteFile(mapping, ReadFile(core).value_or(""))) {
      return Fail("cannot write " + mapping);
    }
    status = Complete(core, link_map, command.passes);
    if (status != 0) {
      if (IsFile(core)) Remove(core);
      if (has_mapping) Remove(mapping);
      return status;
    }
    if (has_kernel_and_stubs_) {
      status = EncodeWithSharedKernel(core, command.output);
    } else if (IsLinkedWithStubs(link_map)) {
      status = AddSharedKernel(core, command.output);
    } else if (encode) {
      status = Encode(core, command.output);
    }
    if (status == 0) PrintNotes(command, link_map, ReadFile(references).value_or(""));
    return status;
  }

  // Tells what will not work in a program that has been linked.
  void PrintNotes(const CommandLine& command, const std::string& link_map,
                  const std::string& references) const {
    const auto note = [this](const std::string& text) {
      PrintError(program_ + ": note: " + text + "\n");
    };
    const std::string& reason = reason_against_processes_;
    if (command.processes == Processes::kAlways && !reason.empty())
      note("-fprocesses has no effect, because " + reason);
    for (const std::string& function : FailingCalls(link_map, references, Libraries()))
      note(FailingCallNote(function, NeedsProcesses(function, link_map) ? reason : ""));
    if (command.reactor && command.component && IsFile(command.output) &&
        ExportsNothing(ReadFile(command.output).value_or(""))) {
      note(
          "this library exports nothing; declare its functions in a WIT world and link the files "
          "that \"wit-bindgen c\" generates, or link a command with a main function and without "
          "-mexec-model=reactor");
    }
  }

  // --finish-go FILE [OPTION]...: the step after Go's linker, in place.
  int FinishGo(const std::vector<std::string>& arguments) {
    for (const std::string& argument : arguments) ParsePassSwitch(argument, switches_);
    const std::string& path = arguments[1];
    std::string problem;
    const auto module = FinishGoModule(ReadFile(path).value_or(""), switches_, problem);
    if (!module) return Fail(problem);
    if (!Validate(*module, "", kRemedyAfterPasses)) {
      Remove(path);
      return 1;
    }
    if (!MakeTemporary() || !WriteFile(path, *module)) return Fail("cannot write " + path);
    return AddSharedKernel(path, path);
  }

  // Makes the component of a program with processes.
  int AddSharedKernel(const std::string& core, const std::string& output) {
    const std::optional<std::string> kernel = SharedKernel();
    return kernel ? WriteProgram(output, WithProgram(*kernel, ReadFile(core).value_or(""))) : 1;
  }

  // The same for a command with imports of its own.
  int EncodeWithSharedKernel(const std::string& core, const std::string& output) {
    // The encoder names the component in its messages.
    const std::string plain = (temporary_ / "plain" / BaseName(output)).string();
    MakeDirectory(temporary_ / "plain");
    const int status = Encode(core, plain);
    if (status != 0) return status;
    const std::optional<std::string> kernel = SharedKernel();
    if (!kernel) return 1;
    return WriteProgram(output, WithSharedKernel(ReadFile(plain).value_or(""), *kernel));
  }

  // The shared kernel's component, which is linked once for all programs. Prints its own error.
  std::optional<std::string> SharedKernel() {
    const fs::path kept = kept_components_ / "kernel";
    std::optional<std::string> kernel = ReadFile(kept);
    if (kernel) return kernel;
    const std::string module = (temporary_ / "kernel.core").string();
    const std::string map = (temporary_ / "kernel.map").string();
    const std::string component = (temporary_ / "kernel").string();
    if (Run(SharedKernelCommand(configuration_, module, map)) == 0) {
      kernel = FinishSharedKernel(ReadFile(module).value_or(""), ReadFile(map).value_or(""));
    }
    if (!kernel || !WriteFile(module, *kernel) || Encode(module, component) != 0) {
      Fail("cannot link the kernel for processes; run ./backtab setup");
      return std::nullopt;
    }
    kernel = ReadFile(component).value_or("");
    Keep(kept, *kernel);
    return kernel;
  }

  int WriteProgram(const std::string& output, std::string_view program) const {
    return WriteExecutable(output, program) ? 0 : Fail("cannot write " + output);
  }

  // Makes the component of a core module.
  int Encode(const std::string& core, const std::string& output) {
    const std::string module = ReadFile(core).value_or("");
    const std::optional<std::string> interface = InterfaceOf(module);
    if (!interface) return RunEncoder(core, output);
    const fs::path kept = kept_components_ / std::to_string(std::hash<std::string>()(*interface));
    std::string component = ReadFile(kept).value_or("");
    // Others may have the same hash.
    if (component.starts_with(*interface)) {
      component.erase(0, interface->size());
    } else {
      // The encoder names the component in its messages.
      const fs::path made = temporary_ / "component" / BaseName(output);
      const std::string from = (temporary_ / "interface").string();
      MakeDirectory(made.parent_path());
      if (!WriteFile(from, *interface)) return Fail("cannot write " + from);
      const int status = RunEncoder(from, made.string());
      if (status != 0) return status;
      component = ReadFile(made).value_or("");
      Keep(kept, *interface + component);
    }
    const std::optional<std::string> program = WithModule(component, module);
    return program ? WriteProgram(output, *program) : RunEncoder(core, output);
  }

  int RunEncoder(const std::string& core, const std::string& output) const {
    const int status = Run({"node", configuration_.componentize, core, output});
    return status == kCannotStart ? Fail("cannot start node; Node.js 20 or newer must be in PATH")
                                  : status;
  }

  // Where this fails, as in a toolchain that others own, the next link takes longer.
  static void Keep(const fs::path& path, const std::string& content) {
    // Another link may read or write it at the same time.
    if (MakeDirectory(path.parent_path())) WriteFileAtomically(path, content);
  }

  // Runs the linker with the arguments that clang has for it.
  int LinkModule(std::vector<std::string> arguments) {
    const Processes processes = TakeLinkStepArgument(arguments);
    // --coverage adds gcov's library, which only instrumented objects need.
    std::erase_if(arguments, [](const std::string& path) {
      return path.contains("/libclang_rt.profile") && !IsFile(path);
    });
    const auto has = [&](const char* option) { return std::ranges::count(arguments, option) > 0; };
    strips_names_ = links_program_ && (has("-s") || has("--strip-all") || has("-strip-all")) &&
                    !has("--keep-section=name");
    if (strips_names_) arguments.emplace_back("--keep-section=name");
    const std::string earlier = FindEarlierObject(InputFiles(arguments, Libraries()), ReadFile);
    if (!earlier.empty()) {
      return Fail(earlier +
                  " was compiled for another C library, by an earlier release or another compiler; "
                  "recompile it");
    }
    SharedObjectLink shared(configuration_, Libraries(), temporary_, ReadFile, WriteFile);
    std::string problem = shared.Prepare(arguments);
    if (!problem.empty()) return Fail(problem);
    linked_files_ = InputFiles(arguments, Libraries());
    if (links_program_ && (wants_glibc_behavior_ || AsksForGlibcBehavior(linked_files_, ReadFile)))
      AddGlibcVariants(arguments, configuration_.runtime);
    if (HasBitcode(linked_files_)) lto_linker_.emplace(configuration_, temporary_, PlainRunner());
    const std::string messages = (temporary_ / "messages").string();
    int status = RunLinkerUntilComplete(arguments, messages);
    if (status != 0) {
      const std::vector<std::string> warnings = shared.LeaveOutBrokenMembers(
          [&](const std::string& file) { return RunLinker(arguments, file) == 0; });
      for (const std::string& text : warnings) PrintError(program_ + ": warning: " + text + "\n");
      if (!warnings.empty()) status = RunLinkerUntilComplete(arguments, messages);
    }
    const std::string map = ReadFile(LinkerOption(arguments, "-Map")).value_or("");
    if (status == 0 && AddMainThread(arguments, map, configuration_.runtime))
      status = RunLinkerUntilComplete(arguments, messages);
    if (status == 0 && processes != Processes::kNever &&
        (processes == Processes::kAlways || UsesProcesses(map))) {
      status = LinkForProcesses(arguments, messages);
    }
    const std::string text = ReadFile(messages).value_or("");
    PrintError(status == 0 ? WithoutWarningsAboutMain(text) : text);
    if (status == 0) {
      problem = shared.Finish();
    } else if (text.contains("undefined symbol: llvm_gc")) {
      problem =
          "code that is compiled with --coverage or -fprofile-arcs needs gcov, which is not "
          "supported; compile and link with -fprofile-instr-generate -fcoverage-mapping instead";
    }
    return problem.empty() ? Started(configuration_.linker, status) : Fail(problem);
  }

  // Only a link without the kernel shows what the program itself imports.
  int LinkForProcesses(const std::vector<std::string>& arguments, const std::string& messages) {
    const int status = RunLinker(WithStubs(arguments, configuration_.runtime), messages);
    if (status != 0) return status;
    const std::string module = ReadFile(LinkerOption(arguments, "-o")).value_or("");
    if (!ImportsOf(module).has_any) return 0;
    const std::string map = ReadFile(LinkerOption(arguments, "-Map")).value_or("");
    reason_against_processes_ = ReasonAgainstStubs(arguments, configuration_.runtime, module, map);
    if (!reason_against_processes_.empty()) return RunLinker(arguments, messages);
    has_kernel_and_stubs_ = true;
    return RunLinker(WithKernelAndStubs(arguments, configuration_.runtime), messages);
  }

  // Adds to `arguments` what the linker leaves out of a program, although GNU ld would not.
  int RunLinkerUntilComplete(std::vector<std::string>& arguments, const std::string& messages) {
    const LinkerRunner link = [this](const std::vector<std::string>& other) {
      return RunLinker(other, temporary_ / "other-messages");
    };
    int status = RunLinker(arguments, messages);
    if (status == 0 && links_program_ && MoveObjectsBeforeArchives(arguments, Libraries()))
      status = RunLinker(arguments, messages);
    while (status == 0 && links_program_) {
      std::vector<std::string> before = arguments;
      const bool initializes = AddCommonInitializers(arguments, Libraries(), temporary_, link);
      if (!initializes && !ExportMismatchedFunctions(arguments, messages)) break;
      status = RunLinker(arguments, messages);
      // A build's check for a function often omits the libraries that the function needs.
      if (status != 0 && !initializes && !switches_.needs_mismatched_functions) {
        arguments = std::move(before);
        return RunLinker(arguments, messages);
      }
    }
    return status;
  }

  // Returns whether it has added to the linker's arguments; see mismatched_calls.h.
  bool ExportMismatchedFunctions(std::vector<std::string>& arguments,
                                 const std::string& messages) const {
    const std::size_t count = arguments.size();
    const std::string map = ReadFile(LinkerOption(arguments, "-Map")).value_or("");
    for (const std::string& name :
         MismatchedFunctions(ReadFile(messages).value_or(""), map, Libraries())) {
      const std::string option = "--export-if-defined=" + name;
      if (std::ranges::count(arguments, option) == 0) arguments.push_back(option);
    }
    return arguments.size() > count;
  }

  int RunLinker(std::vector<std::string> command, const std::string& messages) {
    command.insert(command.begin(), configuration_.linker);
    if (verbose_) PrintError(JobLine(command));
    const auto link = [&] {
      if (!lto_linker_) {
        const int status = Run(Shorten(command), messages);
        // The linker also finds libraries by spellings that the driver does not know.
        if (!MayHaveCodeOfLto(ReadFile(LinkerOption(command, "-Map")).value_or(""))) return status;
        lto_linker_.emplace(configuration_, temporary_, PlainRunner());
      }
      return lto_linker_->Link(command, messages);
    };
    const int status = link();
    if (status == 0 ||
        !OnlyReplacesLibraryFunctions(ReadFile(messages).value_or(""), Libraries())) {
      return status;
    }
    command.emplace_back("--allow-multiple-definition");
    return link();
  }

  // llvm-strip cannot read components, and they have debug information only if linked with -g.
  // Objects and archives must keep their symbols.
  int Strip(const std::vector<std::string>& arguments) const {
    std::vector<std::string> command = {configuration_.strip};
    std::optional<std::string> component;
    std::string output;
    bool has_other = false;
    for (std::size_t i = 0; i < arguments.size(); ++i) {
      const std::string& argument = arguments[i];
      if (argument == "-o" && i + 1 < arguments.size()) {
        output = arguments[++i];
        command.insert(command.end(), {"-o", output});
        continue;
      }
      const std::optional<std::string> content = ReadFile(argument);
      if (content &&
          (content->starts_with(std::string_view("\0asm\x0d", 5)) || IsSharedArchive(*content))) {
        component = content;
      } else {
        has_other = has_other || content.has_value();
        command.push_back(argument == "--strip-unneeded" ? "--strip-debug" : argument);
      }
    }
    if (!component || has_other) return Become(command);
    return output.empty() ? 0 : WriteProgram(output, *component);
  }

  // Where the files are that do not belong to the program itself.
  std::vector<std::string> Libraries() const {
    return {configuration_.sysroot + "/", configuration_.runtime + "/", configuration_.builtins};
  }

  // Prints an error for each of the first faults, and returns whether there is none.
  bool Validate(std::string_view module, std::string_view link_map, std::string_view remedy) const {
    constexpr std::size_t kMostErrors = 10;
    const std::vector<ModuleFault> faults = CheckModule(module);
    for (std::size_t i = 0; i < std::min(faults.size(), kMostErrors); ++i) {
      Fail(DescribeFault(faults[i], remedy, module, link_map,
                         {linked_files_, sources_, configuration_.clang, temporary_}));
    }
    return faults.empty();
  }

  // Does what is left to do in a core module after the linker.
  int Complete(const std::string& path, const std::string& link_map, PassSwitches switches) const {
    std::string linked = ReadFile(path).value_or("");
    const Symbols symbols(linked, link_map);
    // The C library's code is valid only after this pass, which reads no code.
    if (!Validate(WithThreadLocalStorage(linked, symbols).value_or(linked), link_map,
                  kRemedyBeforePasses))
      return 1;
    if (!switches.conservative_gc) {
      const std::string sign = FindCollector(linked, symbols, Libraries());
      switches.conservative_gc = !sign.empty();
      if (!sign.empty()) {
        PrintError(program_ + ": note: linking with -fconservative-gc, because " + sign + "\n");
      }
    }
    std::string problem;
    const std::optional<std::string> module = RunPasses(
        std::move(linked), link_map, {.libraries = Libraries(), .switches = switches}, problem);
    if (!module) return Fail(problem);
    if (!Validate(*module, link_map, kRemedyAfterPasses)) return 1;
    if (!problem.empty()) PrintError(program_ + ": note: " + problem + "\n");
    const auto stripped = strips_names_ ? WithOnlyNamesOfStubs(*module) : std::nullopt;
    return WriteFile(path, stripped ? *stripped : *module) ? 0 : Fail("cannot write " + path);
  }

  const std::string path_;
  const std::string program_;
  const Mode mode_;
  Configuration configuration_;
  // Components by the hash of the interface that they were made of, behind that interface.
  fs::path kept_components_;
  fs::path header_cache_;
  bool caches_headers_ = false;
  fs::path temporary_;
  PassSwitches switches_;
  // The driver does this in place of the linker; see stub_names.h.
  bool strips_names_ = false;
  std::vector<std::string> added_warnings_;
  std::optional<CheckedLinker> lto_linker_;
  // As in LinkInputs.
  std::vector<std::string> linked_files_;
  std::map<std::string, std::string> sources_;
  bool verbose_ = false;
  bool links_program_ = false;
  // Whether the program is a command with imports of its own and with processes.
  bool has_kernel_and_stubs_ = false;
  // Empty if the program has processes, or could have them.
  std::string reason_against_processes_;
  bool wants_glibc_behavior_ = false;
};

}  // namespace

int DriverMain(const std::vector<std::string>& arguments) {
  if (arguments.empty()) return 1;
  return Driver(arguments[0]).Main({arguments.begin() + 1, arguments.end()});
}

}  // namespace backtab

#ifndef __wasm__
int main(int argc, char** argv) { return backtab::DriverMain({argv, argv + argc}); }
#endif
