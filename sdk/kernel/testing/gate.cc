// The gate of the unit tests is never open.

#include "base/check.h"
#include "gate/forward.h"
#include "gate/switch_points.h"

constinit bool backtab_is_simulated = false;

namespace kernel::gate {

constinit SignalDeliverer deliver_signals = nullptr;

long Forward(long, long, long, long, long, long, uint32_t) { Panic("a test has forwarded a call"); }

}  // namespace kernel::gate
