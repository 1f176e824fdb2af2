// The files that stand for CMake's SHARED and MODULE libraries.
//
// Such a file is an archive, so that a program takes only the code that it needs. Like a shared
// library, it contains the static libraries that it was linked with, and names the shared ones. Its
// first member describes it. shared_archive_link.h does the work of the dynamic linker.

#ifndef BACKTAB_SDK_DRIVER_SHARED_ARCHIVES_H_
#define BACKTAB_SDK_DRIVER_SHARED_ARCHIVES_H_

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "archives.h"

namespace backtab {

// Makes the driver call WriteSharedArchive with the arguments that follow.
inline constexpr std::string_view kSharedArchiveOption = "--shared-archive";

struct SharedArchive {
  // The library's own objects, then those under --whole-archive, then other static libraries'.
  std::vector<ArchiveMember> members;
  std::size_t own_end = 0;
  std::size_t whole_end = 0;
  // The paths of the shared archives that it was linked with.
  std::vector<std::string> needed;
  // What it adds to the command line of a program, such as -lstdc++.
  std::vector<std::string> options;
  // The same for options that the program may override, such as the size of the stack.
  std::vector<std::string> defaults;
  // The symbols that it was linked with --wrap for.
  std::vector<std::string> wrapped;
};

bool IsSharedArchive(std::string_view content);

// Returns nothing for any other file.
std::optional<SharedArchive> ReadSharedArchive(const std::string& path);

// `arguments` are OUTPUT [OPTION]... -- [OBJECT | LIBRARY | OPTION]..., as for the compiler.
// Programs get the options after "--", and those before it that concern a whole program.
// `libraries` are the toolchain's own directories. Returns a problem, or "".
std::string WriteSharedArchive(const std::vector<std::string>& arguments, const std::string& prefix,
                               const std::vector<std::string>& libraries);

// Returns a program's command line with all that its shared archives need.
std::vector<std::string> WithNeededLibraries(std::vector<std::string> arguments,
                                             const std::string& prefix);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_SHARED_ARCHIVES_H_
