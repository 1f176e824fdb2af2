// Times a call that takes nanoseconds or microseconds, the same in a tab and on Linux.

#ifndef BACKTAB_BENCH_SUPPORT_MEASURE_H_
#define BACKTAB_BENCH_SUPPORT_MEASURE_H_

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <string>
#include <string_view>
#include <vector>

namespace bench {

using Clock = std::chrono::steady_clock;
using Milliseconds = std::chrono::duration<double, std::milli>;

// Measure skips the names that do not begin with this.
inline std::string_view only;

template <typename Call>
Milliseconds Time(uint64_t count, Call& call) {
  const Clock::time_point start = Clock::now();
  for (uint64_t i = 0; i < count; i++) call(i);
  return Clock::now() - start;
}

// Prints NAME NANOSECONDS: the median of many short runs, since a longer one would mostly tell how
// often the system has given the processor to someone else.
template <typename Call>
void Measure(const std::string& name, Call call) {
  constexpr Milliseconds kRun(2);  // clocks step by 5 to 20 µs in a page that is isolated
  constexpr Milliseconds kLongEnough(500);
  if (!name.starts_with(only)) return;
  uint64_t count = 16;
  // One long run may be the system's doing, three are not.
  while (std::min({Time(count, call), Time(count, call), Time(count, call)}) < kRun) count *= 2;
  std::vector<double> runs;
  const Clock::time_point start = Clock::now();
  while (runs.size() < 100 && Clock::now() - start < kLongEnough) {
    runs.push_back(Time(count, call).count() * 1e6 / static_cast<double>(count));
  }
  std::sort(runs.begin(), runs.end());
  std::printf("%s %.1f\n", name.c_str(), runs[runs.size() / 2]);
}

}  // namespace bench

#endif  // BACKTAB_BENCH_SUPPORT_MEASURE_H_
