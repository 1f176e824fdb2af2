// What the driver finds out from the linker's arguments and messages.

#ifndef BACKTAB_SDK_DRIVER_LINK_STEP_H_
#define BACKTAB_SDK_DRIVER_LINK_STEP_H_

#include <string>
#include <string_view>
#include <vector>

namespace backtab {

// Whether the path `file` begins with one of `libraries`.
bool IsInLibraries(std::string_view file, const std::vector<std::string>& libraries);

// The existing objects and archives that wasm-ld's `arguments` name, except those in `libraries`.
std::vector<std::string> InputFiles(const std::vector<std::string>& arguments,
                                    const std::vector<std::string>& libraries);

// Whether all errors in wasm-ld's `messages` are about symbols that the program and one of
// `libraries` both define. That happens when a program replaces a function of the C library and
// uses another one from the same source file. With a shared C library, the program's function would
// win.
bool OnlyReplacesLibraryFunctions(std::string_view messages,
                                  const std::vector<std::string>& libraries);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_LINK_STEP_H_
