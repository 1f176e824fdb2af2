// Checks a linked module for what the passes rely on. wasm-ld copies code without validating it, so
// a corrupt object or wrong assembly reaches them.
//
// The types of operands are left to the engine. So is whatever ModuleReader does not know, since
// the passes leave such a module alone.

#ifndef BACKTAB_SDK_REWRITE_MODULE_CHECK_H_
#define BACKTAB_SDK_REWRITE_MODULE_CHECK_H_

#include <string>
#include <string_view>

namespace backtab {

// Returns a sentence about the first fault, or "". `link_map` tells where a function came from.
std::string CheckModule(std::string_view module, std::string_view link_map);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_MODULE_CHECK_H_
