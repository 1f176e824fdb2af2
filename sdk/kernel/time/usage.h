// The use of resources, as getrusage and waitid report it. All CPU time counts as user time.

#ifndef BACKTAB_KERNEL_TIME_USAGE_H_
#define BACKTAB_KERNEL_TIME_USAGE_H_

#include "base/time.h"

namespace kernel {

// Linux's struct rusage, whose times have the width of a long.
struct Usage {
  long user_seconds;
  long user_microseconds;
  long system_seconds;
  long system_microseconds;
  long peak_kibibytes;
  long counters[13];
};

inline Usage UsageOf(Nanoseconds cpu_time) {
  Usage usage{};
  usage.user_seconds = static_cast<long>(cpu_time / kSecond);
  usage.user_microseconds = static_cast<long>(cpu_time % kSecond / 1000);
  return usage;
}

}  // namespace kernel

#endif  // BACKTAB_KERNEL_TIME_USAGE_H_
