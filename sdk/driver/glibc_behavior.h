// -fglibc-behavior: links the variants of sdk/libc/glibc in place of the C library's functions.
//
// Builds often pass their options only to the compiler, so an object that was compiled with this
// one has the mark of sdk/runtime/glibc_mark.ll, and asks the link for the variants by itself.

#ifndef BACKTAB_SDK_DRIVER_GLIBC_BEHAVIOR_H_
#define BACKTAB_SDK_DRIVER_GLIBC_BEHAVIOR_H_

#include <string>
#include <vector>

#include "archives.h"

namespace backtab {

// Whether one of `files` is an object with the mark, or an archive with one.
bool AsksForGlibcBehavior(const std::vector<std::string>& files, const ReadFunction& read);

// Puts the variants before the C library in wasm-ld's `arguments`.
void AddGlibcVariants(std::vector<std::string>& arguments, const std::string& runtime);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_GLIBC_BEHAVIOR_H_
