// The compiler driver behind `backtab c++` and `backtab cc`: clang's command line in, WASI 0.2
// components out. One program with two names; see command_line.h.
//
// A compile-only call becomes clang at once. A link runs clang and wasm-ld into a temporary core
// module, then the component encoder, which needs Node, unless component.h makes that superfluous.

#include <fcntl.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iterator>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

#include "clang_arguments.h"
#include "command_line.h"
#include "component.h"
#include "configuration.h"
#include "earlier_objects.h"
#include "failing_calls.h"
#include "link_step.h"
#include "passes.h"
#include "placement.h"
#include "process.h"
#include "response_file.h"
#include "shared_objects.h"

namespace backtab {
namespace {

namespace fs = std::filesystem;

// Longer commands go to clang through a response file; Linux takes 128 KiB in one argument and 2
// MiB in all, other systems as little as 256 KiB.
constexpr std::size_t kLongCommand = 100'000;

std::optional<std::string> ReadFile(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  if (!file) return std::nullopt;
  std::string content;
  char block[1 << 16];
  while (file.read(block, sizeof block).gcount() > 0) content.append(block, file.gcount());
  return content;
}

bool WriteFile(const std::string& path, std::string_view content) {
  std::ofstream file(path, std::ios::binary);
  file << content;
  file.close();
  return !file.fail();
}

class Driver {
 public:
  explicit Driver(const char* program)
      : path_(program), program_(path_.filename().string()), mode_(ModeOfProgramName(program_)) {}
  Driver(const Driver&) = delete;
  Driver& operator=(const Driver&) = delete;

  ~Driver() {
    std::error_code ignored;
    if (!temporary_.empty()) fs::remove_all(temporary_, ignored);
  }

  int Main(const std::vector<std::string>& arguments) {
    if (!Configure()) return 1;
    if (program_ == kLinkStepName) return LinkModule(ExpandResponseFiles(arguments, ReadFile));
    if (program_.ends_with("-strip")) return Strip(arguments);
    const CommandLine command = ParseCommandLine(mode_, ExpandResponseFiles(arguments, ReadFile));
    switch (command.action) {
      case Action::kRefuse:
        return Fail(command.refusal);
      case Action::kAskLinker:
        Become({configuration_.linker, command.arguments[0]});
        return CannotStart(configuration_.linker);
      case Action::kPrintTarget:
        return std::puts("wasm32-unknown-linux-musl") < 0;
      case Action::kCompile:
        return Compile(command);
      case Action::kPartialLink:
      case Action::kLink:
        return Link(command);
    }
    return Fail("unreachable");
  }

 private:
  int Fail(const std::string& message) const {
    std::fprintf(stderr, "%s: error: %s\n", program_.c_str(), message.c_str());
    return 1;
  }

  // The driver lies in the toolchain's bin directory, one below its configuration.
  bool Configure() {
    std::error_code error;
    fs::path self = fs::canonical("/proc/self/exe", error);
    // Systems other than Linux: `backtab c++` and build tools call the driver by its path.
    if (error) self = fs::canonical(path_, error);
    const std::string path = (self.parent_path().parent_path() / "driver.conf").string();
    const std::optional<std::string> text = ReadFile(path);
    if (error || !text) {
      Fail("the toolchain is not set up; run ./backtab setup");
      return false;
    }
    std::string problem;
    std::optional<Configuration> configuration = ParseConfiguration(*text, problem);
    if (!configuration) {
      Fail(path + ": " + problem + "; run ./backtab setup");
      return false;
    }
    const char* wasi_sdk = std::getenv("WASI_SDK_PATH");
    if (wasi_sdk != nullptr && *wasi_sdk != '\0' && configuration->wasi_sdk != wasi_sdk) {
      Fail("WASI_SDK_PATH is set, but the toolchain was set up without it; run ./backtab setup");
      return false;
    }
    configuration_ = std::move(*configuration);
    configuration_.link_step = (self.parent_path() / kLinkStepName).string();
    kept_components_ = self.parent_path().parent_path() / "components";
    return true;
  }

  bool MakeTemporary() {
    std::error_code error;
    std::string name = (fs::temp_directory_path(error) / "backtab-XXXXXX").string();
    if (error || mkdtemp(name.data()) == nullptr) return false;
    temporary_ = name;
    return true;
  }

  // Moves a long command's arguments to a response file.
  std::vector<std::string> Shorten(std::vector<std::string> command) {
    std::size_t length = 0;
    for (const std::string& argument : command) length += argument.size() + 1;
    if (length < kLongCommand || (temporary_.empty() && !MakeTemporary())) return command;
    const fs::path path = temporary_ / "arguments";
    if (!WriteFile(path, QuoteResponseFile({command.begin() + 1, command.end()}))) return command;
    return {command[0], "@" + path.string()};
  }

  int CannotStart(const std::string& what) const {
    return Fail("cannot start " + what + "; run ./backtab setup");
  }

  int Compile(const CommandLine& command) {
    const std::vector<std::string> clang =
        Shorten(ClangArguments(mode_, configuration_, command, "", "", ""));
    // A response file has to be removed afterwards.
    const int status = temporary_.empty() ? Become(clang) : Run(clang);
    return status == 127 ? CannotStart(clang[0]) : status;
  }

  int Link(const CommandLine& command) {
    std::error_code error;
    if (!MakeTemporary()) return Fail("cannot make a temporary directory");
    const bool encode = command.action == Action::kLink && command.component;
    // The linker names the module after its file, and traps print that name.
    const std::string core =
        encode ? (temporary_ / "core" / fs::path(command.output).filename()).string()
               : command.output;
    const std::string map =
        command.link_map.empty() ? (temporary_ / "link.map").string() : command.link_map;
    const std::string references = (temporary_ / "references").string();
    fs::create_directory(temporary_ / "core", error);

    // Like other linkers: no stale output survives a link that fails.
    if (fs::is_regular_file(command.output, error)) fs::remove(command.output, error);
    const std::vector<std::string> clang =
        Shorten(ClangArguments(mode_, configuration_, command, core, map, references));
    int status = Run(clang);
    if (status == 127) return CannotStart(clang[0]);
    // A partial link is one more object, whose relocations refer to its code as it is.
    if (status != 0 || command.action == Action::kPartialLink) return status;

    const std::string link_map = ReadFile(map).value_or("");
    status = Complete(core, link_map, command.passes);
    if (status != 0) return status;
    if (IsLinkedWithStubs(link_map)) {
      status = AddSharedKernel(core, command.output);
    } else if (encode) {
      status = Encode(core, command.output);
    }
    if (status != 0) return status;
    for (const std::string& function :
         FailingCalls(link_map, ReadFile(references).value_or(""), Libraries())) {
      std::fprintf(stderr, "%s: note: %s\n", program_.c_str(), FailingCallNote(function).c_str());
    }
    return 0;
  }

  // Makes the component of a program with processes. Its kernel is linked once for all of them.
  int AddSharedKernel(const std::string& core, const std::string& output) {
    const fs::path kept = kept_components_ / "kernel";
    std::optional<std::string> kernel = ReadFile(kept);
    if (!kernel) {
      const std::string module = (temporary_ / "kernel.core").string();
      const std::string map = (temporary_ / "kernel.map").string();
      const std::string component = (temporary_ / "kernel").string();
      if (Run(SharedKernelCommand(configuration_, module, map)) == 0) {
        kernel = FinishSharedKernel(ReadFile(module).value_or(""), ReadFile(map).value_or(""));
      }
      if (!kernel || !WriteFile(module, *kernel) || Encode(module, component) != 0) {
        return Fail("cannot link the kernel for processes; run ./backtab setup");
      }
      kernel = ReadFile(component).value_or("");
      Keep(kept, *kernel);
    }
    return WriteProgram(output, WithProgram(*kernel, ReadFile(core).value_or("")));
  }

  int WriteProgram(const std::string& output, std::string_view program) const {
    // Programs can be executed, for all who may read them.
    close(open(output.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0777));
    return WriteFile(output, program) ? 0 : Fail("cannot write " + output);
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
      const fs::path made = temporary_ / "component" / fs::path(output).filename();
      const std::string from = (temporary_ / "interface").string();
      std::error_code error;
      fs::create_directory(made.parent_path(), error);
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
    return status == 127 ? Fail("cannot start node; Node.js 20 or newer must be in PATH") : status;
  }

  // Where this fails, as in a toolchain that others own, the next link takes longer.
  static void Keep(const fs::path& path, const std::string& content) {
    std::error_code ignored;
    fs::create_directory(path.parent_path(), ignored);
    // Another link may read or write it at the same time.
    const std::string part = path.string() + "." + std::to_string(getpid());
    if (WriteFile(part, content)) fs::rename(part, path, ignored);
    fs::remove(part, ignored);
  }

  // The linker, as clang sees it.
  int LinkModule(std::vector<std::string> arguments) {
    const Processes processes = TakeLinkStepArgument(arguments);
    const std::string earlier = FindEarlierObject(InputFiles(arguments, Libraries()), ReadFile);
    if (!earlier.empty()) {
      return Fail(earlier +
                  " was compiled for another C library, by an earlier release or another compiler; "
                  "recompile it");
    }
    if (!MakeTemporary()) return Fail("cannot make a temporary directory");
    SharedObjectLink shared(configuration_, Libraries(), temporary_, ReadFile, WriteFile);
    std::string problem = shared.Prepare(arguments);
    if (!problem.empty()) return Fail(problem);
    const std::string messages = (temporary_ / "messages").string();
    int status = RunLinker(arguments, messages);
    if (status == 0 && processes != Processes::kNever &&
        (processes == Processes::kAlways ||
         UsesProcesses(ReadFile(LinkerOption(arguments, "-Map")).value_or("")))) {
      status = RunLinker(WithStubs(arguments, configuration_.runtime), messages);
      if (status == 0 && HasImports(ReadFile(LinkerOption(arguments, "-o")).value_or(""))) {
        status = RunLinker(arguments, messages);
      }
    }
    if (status == 127) return CannotStart(configuration_.linker);
    std::fputs(ReadFile(messages).value_or("").c_str(), stderr);
    if (status == 0) problem = shared.Finish();
    return problem.empty() ? status : Fail(problem);
  }

  int RunLinker(std::vector<std::string> command, const std::string& messages) {
    command.insert(command.begin(), configuration_.linker);
    const int status = Run(Shorten(command), messages);
    if (status == 0 ||
        !OnlyReplacesLibraryFunctions(ReadFile(messages).value_or(""), Libraries())) {
      return status;
    }
    command.emplace_back("--allow-multiple-definition");
    return Run(Shorten(command), messages);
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
      if (content && content->starts_with(std::string_view("\0asm\x0d", 5))) {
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

  // Does what is left to do in a core module after the linker.
  int Complete(const std::string& path, const std::string& link_map, PassSwitches switches) const {
    std::string problem;
    const std::optional<std::string> module =
        RunPasses(ReadFile(path).value_or(""), link_map,
                  {.libraries = Libraries(), .switches = switches}, problem);
    if (!module) return Fail(problem);
    return WriteFile(path, *module) ? 0 : Fail("cannot write " + path);
  }

  const fs::path path_;
  const std::string program_;
  const Mode mode_;
  Configuration configuration_;
  // Components by the hash of the interface that they were made of, behind that interface.
  fs::path kept_components_;
  fs::path temporary_;
};

}  // namespace
}  // namespace backtab

int main(int argc, char** argv) {
  if (argc < 1) return 1;
  return backtab::Driver(argv[0]).Main({argv + 1, argv + argc});
}
