// Finds objects that were compiled for wasi-libc, by earlier releases or by other compilers. Its
// constants and structures differ from Linux's, so they would link and then misbehave.
//
// Everything that this driver compiles has the mark of sdk/runtime/mark.ll, which survives partial
// links and is readable in LTO bitcode. Objects made of assembly or Rust use no C headers and need
// no mark.

#ifndef BACKTAB_SDK_DRIVER_EARLIER_OBJECTS_H_
#define BACKTAB_SDK_DRIVER_EARLIER_OBJECTS_H_

#include <string>
#include <vector>

#include "archives.h"

namespace backtab {

// The first of `files` that is such an object or an archive with one; empty when there is none.
std::string FindEarlierObject(const std::vector<std::string>& files, const ReadFunction& read);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_EARLIER_OBJECTS_H_
