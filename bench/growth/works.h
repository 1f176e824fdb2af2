// The command line of the programs that measure how a system call's cost grows with a collection.
//
//   PROGRAM            prints `NAME SMALL LARGE DESCRIPTION` for each work
//   PROGRAM NAME SIZE  sets up the collection and prints `NAME NANOSECONDS`, the time per operation

#ifndef BACKTAB_BENCH_GROWTH_WORKS_H_
#define BACKTAB_BENCH_GROWTH_WORKS_H_

#include <sys/resource.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <initializer_list>
#include <string_view>

#include "../support/measure.h"

// Ends the program unless the condition holds, so that no failing call is ever timed.
#define MUST(condition) ((condition) ? void() : ::bench::Fail(#condition, __FILE__, __LINE__))

namespace bench {

struct Work {
  const char* name;
  int small;  // The large size is ten times this.
  const char* description;
  // Sets up a collection of `size` members and calls Report. Nothing needs cleaning up but files
  // and child processes.
  void (*run)(int size);
};

[[noreturn]] inline void Fail(const char* condition, const char* file, int line) {
  std::fprintf(stderr, "%s:%d: %s failed: %s\n", file, line, condition, std::strerror(errno));
  _exit(1);
}

inline const char* current_work;

// Times `operation`, which takes the number of the repetition, and prints the result.
template <typename Operation>
void Report(Operation operation) {
  Measure(current_work, operation);
  std::fflush(stdout);
}

inline int Main(int argc, char** argv, std::initializer_list<Work> works) {
  if (argc == 1) {
    for (const Work& work : works) {
      std::printf("%s %d %d %s\n", work.name, work.small, 10 * work.small, work.description);
    }
    return 0;
  }
  for (const Work& work : works) {
    if (argc != 3 || std::string_view(work.name) != argv[1]) continue;
    rlimit descriptors;
    MUST(getrlimit(RLIMIT_NOFILE, &descriptors) == 0);
    descriptors.rlim_cur = descriptors.rlim_max;
    MUST(setrlimit(RLIMIT_NOFILE, &descriptors) == 0);
    current_work = work.name;
    work.run(static_cast<int>(std::strtol(argv[2], nullptr, 10)));
    _exit(0);  // Threads may still be blocked on objects that `exit` would destroy.
  }
  std::fprintf(stderr, "usage: %s [NAME SIZE]\n", argv[0]);
  return 2;
}

}  // namespace bench

#endif  // BACKTAB_BENCH_GROWTH_WORKS_H_
