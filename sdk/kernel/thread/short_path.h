// A short path for the calls that make up creating and switching threads. It leaves out Dispatch
// and the kernel lock, and so is only for work that makes no call to the host. A traced program
// takes it too, or a trace would change a simulated run.

#ifndef BACKTAB_KERNEL_THREAD_SHORT_PATH_H_
#define BACKTAB_KERNEL_THREAD_SHORT_PATH_H_

#include "gate/switch_points.h"
#include "system_call.h"
#include "trace/trace.h"
#include "wait/scheduler.h"
#include "wait/thread_hooks.h"
#include "wait/timer.h"

namespace kernel {

// Whether the program has threads, and Dispatch would have nothing to do around a call.
inline bool CanTakeShortPath() {
  return thread_hooks != nullptr && !locked && prompt_timers == 0 &&
         call_hooks.before_call == nullptr && !current_task->interrupted && !backtab_is_simulated;
}

}  // namespace kernel

#endif  // BACKTAB_KERNEL_THREAD_SHORT_PATH_H_
