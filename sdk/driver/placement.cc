#include "placement.h"

#include <algorithm>

#include "../rewrite/link_map.h"
#include "../rewrite/module_reader.h"
#include "../rewrite/module_writer.h"
#include "../rewrite/symbols.h"
#include "../rewrite/threads.h"

namespace backtab {
namespace {

constexpr std::string_view kIfUsedArgument = "--processes=if-used";
constexpr std::string_view kAlwaysArgument = "--processes=always";

// The page serves the functions and resources of the program's own interfaces, as isOwnName of
// shim/src/abi/link.ts defines them. Other names in brackets are the component model's built-ins.
bool IsServedByPage(std::string_view module, std::string_view name) {
  for (const char* prefix : {"[", "backtab:", "wasi:cli/", "wasi:clocks/", "wasi:filesystem/",
                             "wasi:http/", "wasi:io/", "wasi:random/", "wasi:sockets/"}) {
    if (module.starts_with(prefix)) return false;
  }
  for (const char* prefix : {"[constructor]", "[method]", "[static]", "[resource-drop]"}) {
    if (name.starts_with(prefix)) return true;
  }
  return !name.starts_with('[');
}

// Finds the imports, and copies a module without its function names.
class SectionFilter : ModuleReader {
 public:
  explicit SectionFilter(std::string_view module) : ModuleReader(module) { ReadModule(); }

  const Imports& imports() const { return imports_; }

  std::string WithoutNames() const {
    return std::string(module_.substr(0, names_.start)).append(module_.substr(names_.end));
  }

 private:
  void ReadSection(const Section& section) override {
    if (section.id == kImports) List([&] { ReadImport(); });
    if (section.id == kCustom && Text() == "name") names_ = section;
  }

  void ReadImport() {
    const std::string_view from = Text();
    const std::string_view name = Text();
    const bool is_function = Byte() == 0;
    imports_.has_any = true;
    if (imports_.unavailable.empty() && !(is_function && IsServedByPage(from, name)))
      imports_.unavailable = std::string(name).append(" of ").append(from);
    if (is_function) Number();
  }

  Imports imports_;
  Section names_{};
};

class CodeChecker : ModuleReader {
 public:
  explicit CodeChecker(std::string_view module) : ModuleReader(module) {}

  bool KnowsAllInstructions() { return ReadModule(); }

 private:
  void ReadSection(const Section& section) override {
    if (section.id == kCode) ReadCode();
  }
};

std::string WithSection(std::string_view component, std::string_view name,
                        std::string_view content) {
  std::string header;
  AppendText(header, name);
  std::string result(component);
  result += static_cast<char>(kCustom);
  AppendNumber(result, header.size() + content.size());
  return result.append(header).append(content);
}

}  // namespace

std::string LinkStepArgument(Processes processes) {
  return std::string(processes == Processes::kAlways ? kAlwaysArgument : kIfUsedArgument);
}

Processes TakeLinkStepArgument(std::vector<std::string>& arguments) {
  if (std::erase(arguments, kAlwaysArgument) > 0) return Processes::kAlways;
  return std::erase(arguments, kIfUsedArgument) > 0 ? Processes::kIfUsed : Processes::kNever;
}

std::string LinkerOption(const std::vector<std::string>& arguments, std::string_view name) {
  const auto option = std::find(arguments.begin(), arguments.end(), name);
  return arguments.end() - option >= 2 ? option[1] : "";
}

bool UsesProcesses(std::string_view link_map) {
  return !SymbolsOfArchive(link_map, "libprocesses.a").empty();
}

std::vector<std::string> WithStubs(std::vector<std::string> arguments, const std::string& runtime) {
  for (const char* file : {"/command_type.o", "/exit.o", "/plain_exit.o", "/libprocesses.a"}) {
    std::erase(arguments, runtime + file);
  }
  std::erase(arguments, "--undefined=cabi_realloc");
  std::replace(arguments.begin(), arguments.end(), runtime + "/libkernel.a",
               runtime + "/gate/libkernel.a");
  return arguments;
}

std::vector<std::string> WithKernelAndStubs(std::vector<std::string> arguments,
                                            const std::string& runtime) {
  std::replace(arguments.begin(), arguments.end(), runtime + "/libprocesses.a",
               runtime + "/imports/gate/libkernel.a");
  arguments.emplace_back("--undefined=backtab_await_import");
  return arguments;
}

Imports ImportsOf(std::string_view module) { return SectionFilter(module).imports(); }

std::string ReasonAgainstStubs(const std::vector<std::string>& arguments,
                               const std::string& runtime, std::string_view module,
                               std::string_view link_map) {
  const std::string unavailable = ImportsOf(module).unavailable;
  if (!unavailable.empty())
    return "it imports " + unavailable + ", which a program with processes cannot call";
  // The rewrite for fork needs tail calls, which the hosts that the option is for may lack.
  if (std::ranges::count(arguments, runtime + "/plain_exit.o") > 0)
    return "it has imports of its own and is linked with --plain-exit";
  if (Symbols(module, link_map).FindFunction("__with_continuation") &&
      !CodeChecker(module).KnowsAllInstructions()) {
    return "it has an instruction that the rewrite for fork does not know";
  }
  return "";
}

std::vector<std::string> SharedKernelCommand(const Configuration& configuration,
                                             const std::string& output, const std::string& map) {
  const std::string runtime = configuration.runtime + "/";
  return {configuration.linker, "--no-entry", "--strip-debug", "--compress-relocations",
          "--fatal-warnings",
          // The host adds the entries of instances.
          "--growable-table", "--undefined=cabi_realloc", "-Map", map, "-o", output,
          "--whole-archive", runtime + "shared/libkernel.a", "--no-whole-archive",
          runtime + "command_type.o", runtime + "processes_type.o", runtime + "exit.o",
          runtime + "libkernel.a", runtime + "libc.a", configuration.builtins};
}

std::optional<std::string> FinishSharedKernel(std::string_view module, std::string_view link_map) {
  const Symbols symbols(module, link_map);
  std::optional<std::string> result = WithThreadLocalStorage(module, symbols);
  if (result) result = WithThreads(*result, symbols, {});
  // Stack traces of programs end above the kernel's frames.
  if (result) result = SectionFilter(*result).WithoutNames();
  return result;
}

std::string WithProgram(std::string_view kernel, std::string_view module) {
  return WithSection(kernel, "backtab:program", module);
}

std::string WithSharedKernel(std::string_view component, std::string_view kernel) {
  return WithSection(component, "backtab:kernel", kernel);
}

}  // namespace backtab
