// The pass that takes the place of AddressSanitizer's interceptors (docs/internals/sanitizers.md).
//
// It checks the loads and stores of the C and C++ libraries, which the compiler has not
// instrumented. It also surrounds each direct call of a function F with calls of __asan_before_F
// and __asan_after_F, if the runtime defines those.

#ifndef BACKTAB_SDK_REWRITE_LIBRARY_CHECKS_H_
#define BACKTAB_SDK_REWRITE_LIBRARY_CHECKS_H_

#include <optional>
#include <string>
#include <string_view>

#include "symbols.h"

namespace backtab {

// Returns nothing for a module that is not understood. Code moves.
std::optional<std::string> WithLibraryChecks(std::string_view module, const Symbols& symbols);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_LIBRARY_CHECKS_H_
