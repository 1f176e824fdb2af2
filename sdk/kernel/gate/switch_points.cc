#include "gate/switch_points.h"

#include "host/threads.h"

namespace kernel::gate {
namespace {

using Scheduler = int (*)(uint32_t site, uintptr_t address);

// Reserves the place in the function table at which the simulator puts its own function.
int Placeholder(uint32_t /*site*/, uintptr_t /*address*/) { __builtin_trap(); }

constinit const volatile Scheduler scheduler = Placeholder;

}  // namespace

constinit uint32_t site_salt = 0;

bool ShouldYield(uint32_t site, uintptr_t address) { return scheduler(site, address) != 0; }

// Turns the points on, and returns that place.
HOST_EXPORT("backtab:switch-points") Scheduler backtab_switch_points(uint32_t salt) {
  backtab_is_simulated = true;
  site_salt = salt;
  return scheduler;
}

}  // namespace kernel::gate
