// Makes LLVM write a module's textual IR while clang or the linker runs as usual. The driver learns
// from it whether the result needs one of its edits.

#ifndef BACKTAB_SDK_DRIVER_IR_DUMPS_H_
#define BACKTAB_SDK_DRIVER_IR_DUMPS_H_

#include <string>
#include <string_view>
#include <vector>

namespace backtab {

// Limits all of LLVM's dumps to the modules that declare one of some functions.
inline constexpr std::string_view kDumpOnlyWith = "-filter-print-funcs=";

// Options for clang. They dump the front end's IR of C. For C++ they dump the optimized IR if it
// has a `catch`, and at -O0 the IR that has a thread_local variable or a coroutine.
std::vector<std::string> CompilerDumpOptions(bool is_c, bool optimizes,
                                             const std::string& directory);

// Options for the linker. They dump each module with a `catch` after link-time optimization.
std::vector<std::string> LinkerDumpOptions(const std::string& directory);

// Returns any one of the dumps, or "" if there is none.
std::string ReadDump(const std::string& directory);
// Also removes it.
std::string TakeDump(const std::string& directory);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_IR_DUMPS_H_
