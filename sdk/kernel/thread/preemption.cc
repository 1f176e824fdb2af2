#include "thread/preemption.h"

#include <utility>

#include "gate/switch_points.h"
#include "host/clock.h"
#include "system_call.h"
#include "wait/scheduler.h"
#include "wait/timer.h"

namespace kernel {
namespace {

// Checks that are further apart than this, without the time in which all threads wait, are too
// rare.
constexpr Nanoseconds kLongestInterval = 4 * kTimeSlice;

// A simulated clock advances only by a microsecond at each check. A slice would then take seconds
// of real time, and a loop that waits for a stalled thread needs many slices.
constexpr Nanoseconds kSimulatedInterval = kTimeSlice / 8;

// kNever until the first check of a slice that was restarted.
constinit Nanoseconds slice_end = 0;
constinit Nanoseconds last_check = 0;

}  // namespace

void RestartTimeSlice() { slice_end = kNever; }

DIRECT_CALL(is_turn_over, (int is_polling)) {
  if (InKernel()) return kTurnGoesOn;
  if (is_polling != 0) return kTurnOver;
  const Nanoseconds now = host::Now();
  const Nanoseconds busy = now - IdleTime();
  const Nanoseconds interval = busy - std::exchange(last_check, busy);
  if (slice_end == kNever) slice_end = now + kTimeSlice;
  if (backtab_is_simulated) slice_end -= kSimulatedInterval;
  if (now < slice_end && now < EarliestDeadline() && !current_task->interrupted) return kTurnGoesOn;
  slice_end = now + kTimeSlice;
  return interval > kLongestInterval ? kCheckOverdue : kTurnOver;
}

SYSTEM_CALL(end_turn, ()) {
  Yield();
  return 0;
}

}  // namespace kernel
