// The options that builds for gcc on Linux pass, and that clang refuses for WebAssembly.

#ifndef BACKTAB_SDK_DRIVER_GCC_OPTIONS_H_
#define BACKTAB_SDK_DRIVER_GCC_OPTIONS_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace backtab {

// Whether the option only tunes or hardens gcc's output, or changes its messages.
bool IsGccTuning(std::string_view option);

// Whether the option selects another processor's instructions or conventions.
bool IsForOtherProcessor(std::string_view option);

// clang's name for the option, if it has another.
std::optional<std::string> ClangSpelling(std::string_view option);

// Raises an earlier standard. gcc has concepts as an extension of those, and clang does not.
void RequireCpp20(std::vector<std::string>& arguments);

// Keeps -Werror from applying to clang's warnings about gcc's options.
void TolerateGccOptions(std::vector<std::string>& arguments);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_GCC_OPTIONS_H_
