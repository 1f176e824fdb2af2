// What the driver finds out from the linker's arguments and messages.

#ifndef BACKTAB_SDK_DRIVER_LINK_STEP_H_
#define BACKTAB_SDK_DRIVER_LINK_STEP_H_

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace backtab {

// Whether the path `file` begins with one of `libraries`.
bool IsInLibraries(std::string_view file, const std::vector<std::string>& libraries);

struct LinkerInput {
  std::size_t argument;
  std::string path;
  bool is_whole;  // It follows --whole-archive.
};

// The existing objects and archives that wasm-ld's `arguments` name, except those in `libraries`.
std::vector<LinkerInput> LinkerInputs(const std::vector<std::string>& arguments,
                                      const std::vector<std::string>& libraries);
// Their paths.
std::vector<std::string> InputFiles(const std::vector<std::string>& arguments,
                                    const std::vector<std::string>& libraries);

// If wasm-ld's `arguments` link a reactor whose `link_map` has a main, adds the object of the
// directory `runtime` that starts it. Returns whether it did.
bool AddMainThread(std::vector<std::string>& arguments, std::string_view link_map,
                   const std::string& runtime);

// The first error in wasm-ld's `messages`, such as "undefined symbol: f".
std::string FirstLinkerError(std::string_view messages);

// Whether all errors in wasm-ld's `messages` are about symbols that the program and one of
// `libraries` both define. That happens when a program replaces a function of the C library and
// uses another one from the same source file. With a shared C library, the program's function would
// win.
bool OnlyReplacesLibraryFunctions(std::string_view messages,
                                  const std::vector<std::string>& libraries);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_LINK_STEP_H_
