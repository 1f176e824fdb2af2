// The clocks that programs name by a clockid_t. Nothing sets the wall clock from inside a program,
// so a time on it is converted to the monotonic clock once, when a wait or a timer starts.

#ifndef BACKTAB_KERNEL_TIME_CLOCKS_H_
#define BACKTAB_KERNEL_TIME_CLOCKS_H_

#include "base/time.h"

namespace kernel {

// Returns the time, or -EINVAL if there is no such clock. Knows the CPU clocks of the process and
// of its threads, too.
Nanoseconds ReadClock(int clock);

// Whether the id has the form of a CPU clock, and of one for a thread.
bool IsCpuClock(int clock);
bool IsThreadCpuClock(int clock);

// Whether sleeps and timers may use the clock: 0, -EINVAL, -EPERM or -EOPNOTSUPP, as Linux's
// timer_create says.
long CheckTimerClock(int clock);

// The monotonic instant at which a valid clock shows `time`. A CPU clock shows it then at the
// earliest, so check it again at that instant.
Nanoseconds ToDeadline(int clock, Nanoseconds time);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_TIME_CLOCKS_H_
