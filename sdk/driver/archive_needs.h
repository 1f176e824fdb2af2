// The libraries that a port's archive needs, as a shared library would name them.
//
// builder/ports/needs.ts lists them in a file beside the archive. They go to the end of a
// program's link, behind the C library, so they define only symbols that nothing else defines.
// The C++ library is not among them: it would enlarge a C program that calls none of it, so the
// build wrappers add it when a link needs it.

#ifndef BACKTAB_SDK_DRIVER_ARCHIVE_NEEDS_H_
#define BACKTAB_SDK_DRIVER_ARCHIVE_NEEDS_H_

#include <string>
#include <vector>

namespace backtab {

// The linker option with which a shared archive names an archive whose members it has copied.
inline constexpr const char* kNeedsOfOption = "--needs-of";

// The paths of the archives that it needs, directly or not. Empty for a file without such a list.
std::vector<std::string> ReadArchiveNeeds(const std::string& path);

// The archives that `users` need, except those with the name of one of `inputs`. An archive of the
// same name in one of `directories`, which end with a slash, replaces the port's.
std::vector<std::string> MissingArchives(const std::vector<std::string>& users,
                                         const std::vector<std::string>& inputs,
                                         const std::vector<std::string>& directories);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_ARCHIVE_NEEDS_H_
