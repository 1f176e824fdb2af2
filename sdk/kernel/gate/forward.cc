#include "gate/forward.h"

#include "gate/switch_points.h"

constinit bool backtab_is_simulated = false;

namespace kernel::gate {

constinit SignalDeliverer deliver_signals = nullptr;

// In instance.S.
extern "C" uint64_t backtab_gate_call(long, long, long, long, long, long, uint32_t number);

long Forward(long a, long b, long c, long d, long e, long f, uint32_t number) {
  for (;;) {
    const uint64_t answer = backtab_gate_call(a, b, c, d, e, f, number);
    long result = static_cast<int32_t>(answer);
    if (Conclude(result, (answer & kWantsDelivery) != 0)) return result;
  }
}

}  // namespace kernel::gate
