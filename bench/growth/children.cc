// How the cost of the calls on processes grows with the children. See works.h.

#include <sys/resource.h>
#include <sys/signalfd.h>

#include "members.h"

namespace bench {
namespace {

// `operation` gets the id of the youngest child.
template <typename Operation>
void ReportAmongChildren(int size, Operation operation) {
  const Children children(size, Idle);
  Report([&](uint64_t) { operation(children.last()); });
}

void Kill(int size) {
  ReportAmongChildren(size, [](pid_t child) { MUST(kill(child, SIGWINCH) == 0); });
}

void KillGroup(int size) {
  ReportAmongChildren(
      size, [](pid_t child) { MUST(setpgid(child, child) == 0 && kill(-child, SIGWINCH) == 0); });
}

void Inspect(int size) {
  ReportAmongChildren(size, [](pid_t child) {
    MUST(getpgid(child) > 0 && getpriority(PRIO_PROCESS, child) >= -20);
  });
}

void WaitForOne(int size) {
  ReportAmongChildren(size, [](pid_t child) { MUST(waitpid(child, nullptr, WNOHANG) == 0); });
}

void WaitForAny(int size) {
  ReportAmongChildren(size, [](pid_t) { MUST(waitpid(-1, nullptr, WNOHANG) == 0); });
}

void ForkAmongZombies(int size) {
  const Children zombies(size, [](int) {});
  Report([](uint64_t) {
    const pid_t child = fork();
    if (child == 0) _exit(0);
    MUST(child > 0 && waitpid(child, nullptr, 0) == child);
  });
}

void SignalAmongReaders(int size) {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, SIGUSR1);
  sigprocmask(SIG_BLOCK, &set, nullptr);
  const int file = signalfd(-1, &set, 0);
  int answers[2];
  MUST(pipe(answers) == 0);
  const Children children(size, [&](int) {
    for (signalfd_siginfo info; read(file, &info, sizeof info) > 0;) {
      MUST(write(answers[1], "x", 1) == 1);
    }
  });
  Report([&](uint64_t) {
    char byte = 0;
    MUST(kill(children.last(), SIGUSR1) == 0 && read(answers[0], &byte, 1) == 1);
  });
}

}  // namespace
}  // namespace bench

int main(int argc, char** argv) {
  using namespace bench;
  return Main(argc, argv,
              {{"kill-children", 100, "`kill`, among processes", Kill},
               {"kill-group", 100, "`setpgid` and `killpg`, among processes", KillGroup},
               {"getpgid", 100, "`getpgid` and `getpriority`, among processes", Inspect},
               {"wait-one", 100, "`waitpid` for one child, among children", WaitForOne},
               {"wait-any", 100, "`waitpid` for any child, among children", WaitForAny},
               {"fork-zombies", 100, "`fork`, exit and `waitpid`, among zombies", ForkAmongZombies},
               {"signalfd-children", 100, "`kill`, among processes that read one signalfd",
                SignalAmongReaders}});
}
