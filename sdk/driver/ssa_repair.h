// Restores SSA form in LLVM's textual IR after edges have been led through dispatchers.

#ifndef BACKTAB_SDK_DRIVER_SSA_REPAIR_H_
#define BACKTAB_SDK_DRIVER_SSA_REPAIR_H_

#include <cstddef>
#include <functional>
#include <set>

#include "ir_function.h"

namespace backtab {

// Calls `reroute`, and then adds phis for the values that no longer dominate their uses. `reroute`
// adds no block, and all blocks but the dispatchers must still run in the same order.
void RerouteKeepingValues(IrFunction& function, const std::set<std::size_t>& dispatchers,
                          const std::function<void()>& reroute);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_SSA_REPAIR_H_
