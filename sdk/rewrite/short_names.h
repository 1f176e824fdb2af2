// Shortens the names of C++ functions to what a programmer writes, such as std::string for
// std::__1::basic_string<char, ...>. Traps print these names, and in full they are a quarter of a
// small program.

#ifndef BACKTAB_SDK_REWRITE_SHORT_NAMES_H_
#define BACKTAB_SDK_REWRITE_SHORT_NAMES_H_

#include <optional>
#include <string>
#include <string_view>

namespace backtab {

// `name` is demangled. Only what comes from the C++ library changes.
std::string ShortName(std::string_view name);

// Returns `module` with short names in its name section, or nothing if it has none.
std::optional<std::string> WithShortNames(std::string_view module);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_SHORT_NAMES_H_
