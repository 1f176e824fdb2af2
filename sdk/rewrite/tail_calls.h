// Replaces tail calls by a trampoline, for hosts that lack them. A chain still uses no stack.
//
// In place of a tail call, a function puts the target and the arguments into globals and returns.
// Everything else reaches such a function through a wrapper, which makes the pending calls in a
// loop. If that loop calls a wrapper through the table, the wrapper leaves them to it.

#ifndef BACKTAB_SDK_REWRITE_TAIL_CALLS_H_
#define BACKTAB_SDK_REWRITE_TAIL_CALLS_H_

#include <optional>
#include <string>
#include <string_view>

namespace backtab {

// Returns nothing for a module that has no tail calls or is not understood, and for one with
// exceptions, since all hosts that have those have tail calls too. Code keeps its offsets where the
// linker's padding has room.
std::optional<std::string> WithoutTailCalls(std::string_view module);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_TAIL_CALLS_H_
