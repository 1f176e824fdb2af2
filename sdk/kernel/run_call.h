// What both placements of the kernel do around a system call.

#ifndef BACKTAB_KERNEL_RUN_CALL_H_
#define BACKTAB_KERNEL_RUN_CALL_H_

#include "gate/switch_points.h"
#include "system_call.h"
#include "trace/trace.h"
#include "wait/scheduler.h"
#include "wait/timer.h"

namespace kernel {

[[gnu::always_inline]] inline void OfferSwitch(const char* name, uint32_t kind) {
  if (gate::point_at_system_call != nullptr) gate::point_at_system_call(name, kind);
}

[[gnu::always_inline]] inline long RunCall(Task& task, Handler handler, const char* name,
                                           const long* arguments) {
  task.in_kernel = true;
  OfferSwitch(name, kPointBeforeSystemCall);
  Lock();
  if (call_hooks.before_call != nullptr) call_hooks.before_call();
  const long result = is_traced ? RunTraced(handler, name, arguments) : handler(arguments);
  if (call_hooks.poll_outside != nullptr) call_hooks.poll_outside();
  if (prompt_timers > 0) RunDueTimers();
  if (task.needs_attention) call_hooks.after_call(result);
  Unlock();
  OfferSwitch(name, kPointAfterSystemCall);
  task.in_kernel = false;
  return result;
}

// Whether the program must look for signal handlers to run before it goes on.
inline bool WantsDelivery(const Task& task) { return task.interrupted || task.needs_attention; }

}  // namespace kernel

#endif  // BACKTAB_KERNEL_RUN_CALL_H_
