// Variables with `__attribute__((section("NAME")))`, which a program reaches through __start_NAME
// and __stop_NAME.
//
// GNU ld keeps them all. wasm-ld drops those that no code names, unless they are marked as used.

#ifndef BACKTAB_SDK_DRIVER_NAMED_SECTIONS_H_
#define BACKTAB_SDK_DRIVER_NAMED_SECTIONS_H_

#include <string>

namespace backtab {

// Takes a module of LLVM's IR, and marks its variables in such sections as used.
std::string WithSectionEntriesKept(std::string module);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_NAMED_SECTIONS_H_
