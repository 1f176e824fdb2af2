// How the cost of timers grows with the timers that are running. See works.h.

#include <sys/timerfd.h>
#include <time.h>

#include "members.h"

namespace bench {
namespace {

// Far away, and in no order.
itimerspec Later(uint64_t number) {
  return {{}, {static_cast<time_t>(1000 + number * 7919 % 9973), 0}};
}

constexpr itimerspec kImmediately = {{}, {0, 1}};

int StartTimerFd(uint64_t number) {
  const int timer = timerfd_create(CLOCK_MONOTONIC, 0);
  const itimerspec setting = Later(number);
  MUST(timerfd_settime(timer, 0, &setting, nullptr) == 0);
  return timer;
}

timer_t StartPosixTimer(uint64_t number) {
  timer_t timer;
  const itimerspec setting = Later(number);
  MUST(timer_create(CLOCK_MONOTONIC, nullptr, &timer) == 0);
  MUST(timer_settime(timer, 0, &setting, nullptr) == 0);
  return timer;
}

template <typename Start>
auto StartTimers(int count, Start start) {
  std::vector<decltype(start(0))> timers;
  timers.reserve(count);
  for (int i = 0; i < count; i++) timers.push_back(start(i));
  return timers;
}

void ReportExpiry() {
  const int timer = StartTimerFd(0);
  Report([&](uint64_t) {
    uint64_t expirations = 0;
    MUST(timerfd_settime(timer, TFD_TIMER_ABSTIME, &kImmediately, nullptr) == 0);
    MUST(read(timer, &expirations, sizeof expirations) > 0);
  });
}

void SetTimerFd(int size) {
  const std::vector<int> timers = StartTimers(size, StartTimerFd);
  Report([&](uint64_t i) {
    const itimerspec setting = Later(i * 31);
    itimerspec previous;
    MUST(timerfd_settime(timers[i % size], 0, &setting, &previous) == 0);
  });
}

void CreateTimerFd(int size) {
  StartTimers(size, StartTimerFd);
  Report([](uint64_t i) { close(StartTimerFd(i)); });
}

void ExpireTimerFd(int size) {
  StartTimers(size, StartTimerFd);
  ReportExpiry();
}

void SetPosixTimer(int size) {
  const std::vector<timer_t> timers = StartTimers(size, StartPosixTimer);
  Report([&](uint64_t i) {
    const itimerspec setting = Later(i * 31);
    itimerspec previous;
    MUST(timer_settime(timers[i % size], 0, &setting, &previous) == 0);
  });
}

void CreatePosixTimer(int size) {
  StartTimers(size, StartPosixTimer);
  Report([](uint64_t i) { MUST(timer_delete(StartPosixTimer(i)) == 0); });
}

void ExpirePosixTimer(int size) {
  sigset_t alarm;
  sigemptyset(&alarm);
  sigaddset(&alarm, SIGALRM);
  sigprocmask(SIG_BLOCK, &alarm, nullptr);
  const timer_t timer = StartTimers(size, StartPosixTimer).back();
  Report([&](uint64_t) {
    MUST(timer_settime(timer, TIMER_ABSTIME, &kImmediately, nullptr) == 0);
    MUST(sigwaitinfo(&alarm, nullptr) == SIGALRM);
  });
}

void ExpireAmongSleepers(int size) {
  StartBlockedThreads(size, [](int number) { sleep(1000 + number); });
  ReportExpiry();
}

}  // namespace
}  // namespace bench

int main(int argc, char** argv) {
  using namespace bench;
  return Main(
      argc, argv,
      {{"timerfd-set", 1000, "Set a timerfd, among timers", SetTimerFd},
       {"timerfd-create", 1000, "Create and close a timerfd, among timers", CreateTimerFd},
       {"timerfd-expire", 1000, "A timerfd expires, among timers", ExpireTimerFd},
       {"timer-set", 1000, "Set a POSIX timer, among timers", SetPosixTimer},
       {"timer-create", 1000, "Create and delete a POSIX timer, among timers", CreatePosixTimer},
       {"timer-expire", 1000, "A POSIX timer expires, among timers", ExpirePosixTimer},
       {"timer-sleepers", 100, "A timerfd expires, among sleeping threads", ExpireAmongSleepers}});
}
