// Does the dynamic linker's work for shared objects that a program opens with dlopen().
//
// Each of them is linked into the program. Its symbols become local, so that it has a namespace of
// its own, and get aliases with a unique prefix. A generated table lists these for
// sdk/libc/dynamic, together with the constructors.
//
// A module's undefined symbols are searched in the program and its libraries, then in the shared
// objects that the module was linked with, then in the other modules.

#ifndef BACKTAB_SDK_DRIVER_DLOPEN_MODULES_H_
#define BACKTAB_SDK_DRIVER_DLOPEN_MODULES_H_

#include <optional>
#include <string>
#include <vector>

#include "archives.h"

namespace backtab {

struct DlopenRequest {
  // The values of --dlopen: FILE, or NAME=FILE.
  std::vector<std::string> modules;
  // The values of --export-dynamic-symbol, which may be glob patterns.
  std::vector<std::string> exports;
  // All objects and archives of the program.
  std::vector<std::string> inputs;
};

// What has to be added to the link.
struct DlopenModules {
  std::vector<std::string> objects;  // their contents
  std::vector<std::string> paths;    // of the shared objects that they were made of
  std::string table;                 // C source
};

std::optional<DlopenModules> PrepareDlopenModules(const DlopenRequest& request,
                                                  const ReadFunction& read, std::string& problem);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_DLOPEN_MODULES_H_
