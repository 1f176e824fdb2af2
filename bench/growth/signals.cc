// How the cost of signals grows with the threads and the queued signals. See works.h.

#include <sys/signalfd.h>

#include "members.h"

namespace bench {
namespace {

Semaphore received;

// Threads that start later inherit the mask.
sigset_t BlockSignal(int number) {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, number);
  sigprocmask(SIG_BLOCK, &set, nullptr);
  return set;
}

void HandleSignal() {
  signal(SIGUSR1, [](int) { received.Post(); });
}

void ReportKill() {
  const pid_t self = getpid();
  Report([&](uint64_t) {
    MUST(kill(self, SIGUSR1) == 0);
    received.Wait();
  });
}

void KillAmongThreads(int size) {
  HandleSignal();
  StartBlockedThreads(size, Idle);
  ReportKill();
}

void KillThread(int size) {
  HandleSignal();
  const pthread_t last = StartBlockedThreads(size, Idle).back();
  Report([&](uint64_t) {
    MUST(pthread_kill(last, SIGUSR1) == 0);
    received.Wait();
  });
}

void AwaitAmongThreads(int size) {
  const sigset_t set = BlockSignal(SIGUSR1);
  StartBlockedThreads(size, Idle);
  StartBlockedThreads(1, [&](int) {
    while (sigwaitinfo(&set, nullptr) == SIGUSR1) received.Post();
  });
  ReportKill();
}

void MaskAmongThreads(int size) {
  StartBlockedThreads(size, Idle);
  Report([](uint64_t) {
    const sigset_t set = BlockSignal(SIGUSR1);
    sigprocmask(SIG_UNBLOCK, &set, nullptr);
  });
}

void ReadAmongThreads(int size) {
  const sigset_t set = BlockSignal(SIGUSR1);
  const int file = signalfd(-1, &set, 0);
  StartBlockedThreads(size, Idle);
  Report([&](uint64_t) {
    signalfd_siginfo info;
    MUST(raise(SIGUSR1) == 0 && read(file, &info, sizeof info) > 0);
  });
}

void QueueAmongSignals(int size) {
  const sigset_t set = BlockSignal(SIGRTMIN);
  const pid_t self = getpid();
  for (int i = 0; i < size; i++) MUST(sigqueue(self, SIGRTMIN, {}) == 0);
  Report([&](uint64_t) {
    MUST(sigqueue(self, SIGRTMIN, {}) == 0 && sigwaitinfo(&set, nullptr) == SIGRTMIN);
  });
}

}  // namespace
}  // namespace bench

int main(int argc, char** argv) {
  using namespace bench;
  return Main(
      argc, argv,
      {{"kill-threads", 100, "`kill` and a handler, among threads", KillAmongThreads},
       {"pthread-kill", 100, "`pthread_kill`, among threads", KillThread},
       {"sigwait-threads", 100, "`sigwait`, among threads that block the signal",
        AwaitAmongThreads},
       {"sigprocmask", 100, "`sigprocmask`, among threads", MaskAmongThreads},
       {"signalfd-threads", 100, "Read a signalfd, among threads", ReadAmongThreads},
       {"sigqueue", 1000, "`sigqueue` and `sigwait`, among queued signals", QueueAmongSignals}});
}
