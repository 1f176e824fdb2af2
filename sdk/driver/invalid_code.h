// Tells the user which function of a module is invalid, and which source file it came from.
//
// Objects do not name their source. So one with invalid functions gets a record of each
// (rewrite/call_records.h), which survives archives and partial links. Compiling it succeeds, since
// the linker may drop those functions.

#ifndef BACKTAB_SDK_DRIVER_INVALID_CODE_H_
#define BACKTAB_SDK_DRIVER_INVALID_CODE_H_

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "../rewrite/module_check.h"

namespace backtab {

// Adds those records to the file `object`. Leaves valid objects and other files alone.
void RecordInvalidFunctions(const std::string& object, const std::string& source);

// What the driver knows about the inputs of a link.
struct LinkInputs {
  std::vector<std::string> files;  // the program's own objects and archives
  // The sources of the files that this command has made.
  std::map<std::string, std::string> sources;
  // The compiler that reads bitcode, and a directory for its files.
  std::string clang;
  std::string temporary;
};

// Returns a sentence about a fault of `module`. `remedy` is for those that are not limits.
std::string DescribeFault(const ModuleFault& fault, std::string_view remedy,
                          std::string_view module, std::string_view link_map,
                          const LinkInputs& inputs);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_INVALID_CODE_H_
