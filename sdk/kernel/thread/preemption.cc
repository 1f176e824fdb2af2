#include "thread/preemption.h"

#include "host/clock.h"
#include "system_call.h"
#include "wait/scheduler.h"
#include "wait/timer.h"

namespace kernel {
namespace {

constinit Nanoseconds slice_end = 0;

}  // namespace

DIRECT_CALL(is_turn_over, (int is_polling)) {
  if (InKernel()) return 0;
  if (is_polling != 0) return 1;
  const Nanoseconds now = host::Now();
  if (now < slice_end && now < EarliestDeadline() && !current_task->interrupted) return 0;
  slice_end = now + kTimeSlice;
  return 1;
}

SYSTEM_CALL(end_turn, ()) {
  Yield();
  return 0;
}

}  // namespace kernel
