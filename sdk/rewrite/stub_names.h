// The compiler and the linker replace a call that cannot work by a stub that traps. Only its name
// tells such a stub from other functions, both in the report of a trap and when a release is
// checked. After this pass, a program has the names of exactly the stubs that it can call.

#ifndef BACKTAB_SDK_REWRITE_STUB_NAMES_H_
#define BACKTAB_SDK_REWRITE_STUB_NAMES_H_

#include <optional>
#include <string>
#include <string_view>

namespace backtab {

// Removes the names of stubs that have adapters, and with `strips` all names that are not of stubs.
// Returns nothing if the module has no name section.
std::optional<std::string> WithStubNames(std::string_view module, bool strips);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_STUB_NAMES_H_
