// Preemption of a thread that only computes. The driver inserts calls of __kernel_preempt and
// __kernel_preempt_now (gate/preemption.cc) into programs that link them.

#ifndef BACKTAB_KERNEL_THREAD_PREEMPTION_H_
#define BACKTAB_KERNEL_THREAD_PREEMPTION_H_

#include <cstdint>

#include "base/time.h"

namespace kernel {

inline constexpr Nanoseconds kTimeSlice = 2 * kMillisecond;

// What is_turn_over returns. A kernel of an earlier release knows no kCheckOverdue.
enum TurnState : uint8_t { kTurnGoesOn, kTurnOver, kCheckOverdue };

// Gives the calling thread a whole time slice, from its next check on.
void RestartTimeSlice();

// Makes the linker keep the entries. It is called where a program gets something that a loop can
// wait for: threads, processes, signal handlers, timers with signals, and mapped files.
void LinkPreemption();

}  // namespace kernel

#endif  // BACKTAB_KERNEL_THREAD_PREEMPTION_H_
