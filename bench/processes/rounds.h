// What the programs of this suite share.

#ifndef BACKTAB_BENCH_PROCESSES_ROUNDS_H_
#define BACKTAB_BENCH_PROCESSES_ROUNDS_H_

#include <chrono>
#include <cstdio>
#include <cstdlib>

inline void Require(bool holds, const char* what) {
  if (holds) return;
  std::perror(what);
  std::exit(1);
}

// Prints the microseconds per round. It doubles the number of rounds until they take long enough
// for a browser's clock.
template <typename Round>
void Measure(Round round) {
  using Clock = std::chrono::steady_clock;
  for (int count = 16;; count *= 2) {
    const Clock::time_point start = Clock::now();
    for (int i = 0; i < count; ++i) round();
    const std::chrono::duration<double, std::micro> elapsed = Clock::now() - start;
    if (elapsed < std::chrono::milliseconds(200)) continue;
    std::printf("%.2f\n", elapsed.count() / count);
    return;
  }
}

#endif  // BACKTAB_BENCH_PROCESSES_ROUNDS_H_
