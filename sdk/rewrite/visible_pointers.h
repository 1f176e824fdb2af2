// Keeps the values that a function needs after a call in linear memory during that call, where a
// conservative collector can find them. It cannot see WebAssembly's locals and operands.
//
// The values are pushed below the caller's frame, where a processor's callee would save its
// registers. A scan that ends at a variable of `main` therefore covers those of `main`, too. A
// function that calls setjmp or getcontext also keeps them above its frame, because it may begin
// the scan at its own buffer. Other threads and contexts are always in a call, so the same holds
// there.

#ifndef BACKTAB_SDK_REWRITE_VISIBLE_POINTERS_H_
#define BACKTAB_SDK_REWRITE_VISIBLE_POINTERS_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "symbols.h"

namespace backtab {

// Files below `libraries` are not the program's own. The functions in `checked` test for stack
// overflow. Returns nothing for a module that is not understood. Code moves; see code_origins.h.
std::optional<std::string> WithVisiblePointers(std::string_view module, const Symbols& symbols,
                                               const std::vector<std::string>& libraries,
                                               const std::set<std::uint64_t>& checked);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_VISIBLE_POINTERS_H_
