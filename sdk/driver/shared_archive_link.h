// Does the dynamic linker's work for the shared archives of a program; see shared_archives.h.
//
// The linker gets edited copies of them. Their constructors become ordinary functions with unique
// names, which a generated function calls before the program's own constructors. That also makes
// the linker take their members. A symbol that another file defines too becomes weak, or gets
// another name if it is hidden. Members that only a weak symbol or a section leads to get a
// symbol that the linker is told to look for.

#ifndef BACKTAB_SDK_DRIVER_SHARED_ARCHIVE_LINK_H_
#define BACKTAB_SDK_DRIVER_SHARED_ARCHIVE_LINK_H_

#include <string>
#include <vector>

#include "configuration.h"

namespace backtab {

inline constexpr const char* kLibraryInitializer = "__init_shared_libraries";

struct LibraryConstructor {
  std::string function;
  std::string member;  // as in the linker's messages: libNAME.a(FILE.o)
  // False if it runs only when the program takes its member for another reason.
  bool is_required = true;
};

// Changes wasm-ld's `arguments` to name edited files in `directory`, and returns the constructors
// in their order. `libraries` are the toolchain's own directories.
std::vector<LibraryConstructor> EditSharedArchives(std::vector<std::string>& arguments,
                                                   const Configuration& configuration,
                                                   const std::vector<std::string>& libraries,
                                                   const std::string& directory,
                                                   std::string& problem);

// The C source of kLibraryInitializer.
std::string LibraryInitializerSource(const std::vector<LibraryConstructor>& constructors);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_SHARED_ARCHIVE_LINK_H_
