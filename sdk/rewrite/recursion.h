// Makes recursion use the stack in memory.
//
// Programs such as PostgreSQL stop a runaway recursion by comparing the addresses of local
// variables. In WebAssembly, return addresses and most variables are on the engine's own stack, so
// a recursion may overflow that one without moving the addresses at all.

#ifndef BACKTAB_SDK_REWRITE_RECURSION_H_
#define BACKTAB_SDK_REWRITE_RECURSION_H_

#include <optional>
#include <string>
#include <string_view>

#include "symbols.h"

namespace backtab {

// In each cycle of direct calls, one call goes through a function that reserves 128 bytes of the
// stack. Returns nothing for a module that has no such cycle or is not understood.
std::optional<std::string> WithRecursionFrames(std::string_view module, const Symbols& symbols);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_RECURSION_H_
