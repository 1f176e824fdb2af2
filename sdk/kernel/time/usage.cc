// times and getrusage.

#include "time/usage.h"

#include <sys/resource.h>
#include <time.h>

#include "host/clock.h"
#include "mm/pages.h"
#include "process/placement.h"
#include "process/process.h"
#include "system_call.h"
#include "time/clocks.h"

namespace kernel {
namespace {

// Linux's struct tms, in ticks.
struct Times {
  long user;
  long system;
  long children_user;
  long children_system;
};

constexpr Nanoseconds kTick = kSecond / 100;

}  // namespace

SYSTEM_CALL(times, (User<Times> result)) {
  const Times times = {static_cast<long>(ProcessCpuTime() / kTick), 0,
                       static_cast<long>(CurrentProcess().children_cpu_time / kTick), 0};
  if (result) RETURN_IF_ERROR(result.Write(times));
  // The count wraps around before it could look like an errno.
  return static_cast<long>(host::Now() / kTick & INT32_MAX);
}

SYSTEM_CALL(getrusage, (int who, User<Usage> result)) {
  if (who == RUSAGE_CHILDREN) return result.Write(UsageOf(CurrentProcess().children_cpu_time));
  if (who != RUSAGE_SELF && who != RUSAGE_THREAD) return -EINVAL;
  Usage usage =
      UsageOf(ReadClock(who == RUSAGE_SELF ? CLOCK_PROCESS_CPUTIME_ID : CLOCK_THREAD_CPUTIME_ID));
  usage.peak_kibibytes = static_cast<long>(ProgramMemorySize() / 1024);
  return result.Write(usage);
}

}  // namespace kernel
