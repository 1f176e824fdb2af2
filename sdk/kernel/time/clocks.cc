#include "time/clocks.h"

#include <time.h>

#include <algorithm>

#include "host/clock.h"
#include "process/placement.h"
#include "process/process.h"
#include "system_call.h"
#include "thread/thread.h"
#include "wait/scheduler.h"

namespace kernel {
namespace {

// A negative id names a CPU clock: the complement of a process or thread id, then a bit for
// threads, then two bits for the kind of time, of which the value 3 means a device's clock.
constexpr int kThreadBit = 4;
constexpr int kDeviceClock = 3;

bool IsWallClock(int clock) {
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE ||
         clock == CLOCK_REALTIME_ALARM || clock == CLOCK_TAI;
}

bool IsMonotonicClock(int clock) {
  return clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_COARSE ||
         clock == CLOCK_MONOTONIC_RAW || clock == CLOCK_BOOTTIME || clock == CLOCK_BOOTTIME_ALARM;
}

Nanoseconds ReadCpuClock(int clock) {
  const int id = clock < 0 ? ~(clock >> 3) : 0;
  if (IsThreadCpuClock(clock)) {
    const Thread* const thread = FindOwnThread(id);
    return thread != nullptr ? CpuTime(thread->task) : -EINVAL;
  }
  Process* const process = FindProcess(id);
  if (process == nullptr) return -EINVAL;
  const ActingAs owner(*process);
  return ProcessCpuTime();
}

}  // namespace

bool IsCpuClock(int clock) {
  return clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID ||
         (clock < 0 && (clock & kDeviceClock) != kDeviceClock);
}

bool IsThreadCpuClock(int clock) {
  return clock == CLOCK_THREAD_CPUTIME_ID ||
         (clock < 0 && IsCpuClock(clock) && (clock & kThreadBit) != 0);
}

Nanoseconds ReadClock(int clock) {
  if (IsMonotonicClock(clock)) return host::Now();
  if (IsWallClock(clock)) return host::WallClock();
  return IsCpuClock(clock) ? ReadCpuClock(clock) : -EINVAL;
}

long CheckTimerClock(int clock) {
  switch (clock) {
    case CLOCK_REALTIME:
    case CLOCK_MONOTONIC:
    case CLOCK_BOOTTIME:
    case CLOCK_TAI:
      return 0;
    case CLOCK_REALTIME_COARSE:
    case CLOCK_MONOTONIC_COARSE:
    case CLOCK_MONOTONIC_RAW:
      return -EOPNOTSUPP;
    case CLOCK_REALTIME_ALARM:
    case CLOCK_BOOTTIME_ALARM:
      return -EPERM;
    default:
      return ReadClock(clock) < 0 ? -EINVAL : 0;
  }
}

Nanoseconds ToDeadline(int clock, Nanoseconds time) {
  if (IsMonotonicClock(clock)) return time;
  // In this order the deadline errs on the late side.
  const Nanoseconds rest = time - std::max<Nanoseconds>(ReadClock(clock), 0);
  return rest < 0 ? host::Now() + rest : AddTimes(host::Now(), rest);
}

SYSTEM_CALL(clock_gettime64, (int clock, User<Timespec> result)) {
  const Nanoseconds time = ReadClock(clock);
  RETURN_IF_ERROR(time);
  return result.Write(ToTimespec(time));
}

SYSTEM_CALL(clock_getres_time64, (int clock, User<Timespec> result)) {
  RETURN_IF_ERROR(ReadClock(clock));
  if (!result) return 0;
  return result.Write(
      ToTimespec(IsWallClock(clock) ? host::WallClockResolution() : host::MonotonicResolution()));
}

SYSTEM_CALL(clock_settime64, (int clock, User<Timespec> time)) {
  if (clock != CLOCK_REALTIME && clock >= 0) return -EINVAL;
  RETURN_IF_ERROR(ReadClock(clock));
  RETURN_IF_ERROR(ReadTime(time));
  return -EPERM;
}

}  // namespace kernel
