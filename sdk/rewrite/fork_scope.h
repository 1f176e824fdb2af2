// -ffork-in, which limits the rewrite for fork (continuations.h) to some of a program's files.

#ifndef BACKTAB_SDK_REWRITE_FORK_SCOPE_H_
#define BACKTAB_SDK_REWRITE_FORK_SCOPE_H_

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "symbols.h"

namespace backtab {

// The functions that are never on the stack during a fork. They are those of all files except the
// ones with one of `parts` in their path, the `libraries`, and the ones that define `main`.
std::set<std::uint64_t> FunctionsOutsideForkScope(const Symbols& symbols,
                                                  const std::vector<std::string>& parts,
                                                  const std::vector<std::string>& libraries);

// Returns a message if one of these functions reaches fork through direct calls.
std::string FindForkOutsideScope(std::string_view module, const Symbols& symbols,
                                 const std::set<std::uint64_t>& outside);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_FORK_SCOPE_H_
