// The compiler and the linker replace a call that cannot work by a stub that traps. Only its name
// tells such a stub from other functions, both in the report of a trap and when a release is
// checked. So a program has the names of exactly the stubs that it refers to.
//
// Both functions return nothing for a module without a name section.

#ifndef BACKTAB_SDK_REWRITE_STUB_NAMES_H_
#define BACKTAB_SDK_REWRITE_STUB_NAMES_H_

#include <optional>
#include <string>
#include <string_view>

namespace backtab {

// For the stubs and thunks whose calls mismatched_calls.h has led elsewhere.
std::optional<std::string> WithoutNamesOfUnusedStubs(std::string_view module);

// Strips the other names, in place of the linker.
std::optional<std::string> WithOnlyNamesOfStubs(std::string_view module);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_STUB_NAMES_H_
