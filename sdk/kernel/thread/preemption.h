// Preemption of a thread that only computes. The driver inserts calls of __kernel_preempt and
// __kernel_preempt_now (gate/preemption.cc) into programs that link them.

#ifndef BACKTAB_KERNEL_THREAD_PREEMPTION_H_
#define BACKTAB_KERNEL_THREAD_PREEMPTION_H_

#include "base/time.h"

namespace kernel {

inline constexpr Nanoseconds kTimeSlice = 2 * kMillisecond;

// Calls that create threads or timers with signals call this, so that the linker keeps the entries.
void LinkPreemption();

}  // namespace kernel

#endif  // BACKTAB_KERNEL_THREAD_PREEMPTION_H_
