// Guesses which functions may spend a long time in the loops of a single call.
//
// Any function with a loop may, and in a small program all are chosen. Since each gets a copy
// (first_calls.h), a large program has room only for those that are nearest to an entry in the call
// graph. The entries are `main` and the functions of threads, which are outside the budget. Taking
// a function's address counts as calling it.

#ifndef BACKTAB_SDK_REWRITE_LONG_CALLS_H_
#define BACKTAB_SDK_REWRITE_LONG_CALLS_H_

#include <cstdint>
#include <set>
#include <string_view>

#include "symbols.h"

namespace backtab {

// `module` has its code as the linker wrote it. The result is a part of `allowed`. With debug
// information it lacks unoptimized functions, so that the breakpoints of any debugger work there.
std::set<std::uint64_t> FindLongCalls(std::string_view module, const Symbols& symbols,
                                      const std::set<std::uint64_t>& allowed);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_LONG_CALLS_H_
