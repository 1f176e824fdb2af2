// Makes what Go's linker has written a program of the shared kernel (docs/internals/go.md). It adds
// what Go's assembler cannot express; sdk/go/std/runtime/gate.s is the other half.

#ifndef BACKTAB_SDK_REWRITE_GO_MODULE_H_
#define BACKTAB_SDK_REWRITE_GO_MODULE_H_

#include <optional>
#include <string>
#include <string_view>

#include "passes.h"

namespace backtab {

// The module must have the names of its functions. Returns nothing if it sets `problem`.
std::optional<std::string> FinishGoModule(std::string_view module, const PassSwitches& switches,
                                          std::string& problem);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_GO_MODULE_H_
