// The pass that lets the sanitizers read the call stack. They do so at each malloc and free, and a
// stack trace of the engine takes as long as a hundred of those.
//
// Before a call, a function puts its depth and the call's site into a global. The callee stores
// both in a ring, at that depth, and keeps its own depth in a local. A return has nothing to undo,
// and so neither has an exception, longjmp, fork or a switch of threads. Each stack starts at a
// depth of its own, so all share one ring. sdk/compiler-rt/sanitizers/stack_traces.cc reads it.

#ifndef BACKTAB_SDK_REWRITE_CALL_CHAIN_H_
#define BACKTAB_SDK_REWRITE_CALL_CHAIN_H_

#include <optional>
#include <string>
#include <string_view>

#include "symbols.h"

namespace backtab {

// Programs with a sanitizer's runtime have this function, which returns the ring's address.
inline constexpr std::string_view kCallRingFunction = "__sanitizer_call_ring";

// Returns nothing for a module that is not understood. Code moves.
std::optional<std::string> WithCallChain(std::string_view module, const Symbols& symbols);

// Fills in the sites, which are offsets in the module. No code may move afterwards.
std::optional<std::string> WithCallSites(std::string_view module);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_CALL_CHAIN_H_
