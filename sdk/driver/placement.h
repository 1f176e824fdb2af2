// Where a program's kernel goes (docs/internals/processes.md).
//
// Every program is first linked with the kernel. If it then refers to a call that only a shared
// kernel has, it is linked again with stubs, and becomes a section of that kernel's component.
// A command with imports of its own keeps its component, and has that kernel in a section instead.

#ifndef BACKTAB_SDK_DRIVER_PLACEMENT_H_
#define BACKTAB_SDK_DRIVER_PLACEMENT_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "configuration.h"

namespace backtab {

// Whether the program gets a shared kernel: -fno-processes, the default, and -fprocesses.
enum class Processes : std::uint8_t { kNever, kIfUsed, kAlways };

// The argument by which the driver tells its link step of kIfUsed or kAlways.
std::string LinkStepArgument(Processes processes);

// Removes that argument from the linker's.
Processes TakeLinkStepArgument(std::vector<std::string>& arguments);

// The value that follows an option among the linker's `arguments`.
std::string LinkerOption(const std::vector<std::string>& arguments, std::string_view name);

// By the map of the link with the kernel.
bool UsesProcesses(std::string_view link_map);

// The linker's `arguments` for the link with stubs.
std::vector<std::string> WithStubs(std::vector<std::string> arguments, const std::string& runtime);

// The same for a command with imports of its own, which keeps its kernel beside the stubs.
std::vector<std::string> WithKernelAndStubs(std::vector<std::string> arguments,
                                            const std::string& runtime);

// What a module that is linked with stubs imports.
struct Imports {
  bool has_any = false;
  // The first one that a process cannot call, such as a function of WASI; or empty.
  std::string unavailable;
};
Imports ImportsOf(std::string_view module);

// Why the command with imports of its own that the linker's `arguments` make cannot have processes;
// or empty. `module` and `link_map` are those of its link with stubs.
std::string ReasonAgainstStubs(const std::vector<std::string>& arguments,
                               const std::string& runtime, std::string_view module,
                               std::string_view link_map);

// The command that links a shared kernel, and what is left to do in its core module.
std::vector<std::string> SharedKernelCommand(const Configuration& configuration,
                                             const std::string& output, const std::string& map);
std::optional<std::string> FinishSharedKernel(std::string_view module, std::string_view link_map);

// The component of a shared kernel that starts this core module.
std::string WithProgram(std::string_view kernel, std::string_view module);

// The component of a command with imports of its own, and the shared kernel that backtab runs it
// on.
std::string WithSharedKernel(std::string_view component, std::string_view kernel);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_PLACEMENT_H_
