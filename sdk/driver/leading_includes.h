// Finds the #include lines with which a source begins, for header_cache.h.

#ifndef BACKTAB_SDK_DRIVER_LEADING_INCLUDES_H_
#define BACKTAB_SDK_DRIVER_LEADING_INCLUDES_H_

#include <functional>
#include <string>
#include <string_view>

namespace backtab {

// The start of `source` that has only comments and lines `#include <NAME>` with an accepted name.
// It ends with the last such line, and is empty if there is none.
std::string_view LeadingIncludes(std::string_view source,
                                 const std::function<bool(const std::string& name)>& accepts);

// Reduces a result of LeadingIncludes to its directives, unless clang may warn of a comment.
std::string WithoutHarmlessComments(std::string_view lines);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_LEADING_INCLUDES_H_
