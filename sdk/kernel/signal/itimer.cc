// setitimer and getitimer. All CPU time counts as user time, so ITIMER_VIRTUAL and ITIMER_PROF
// differ only in their signal.

#include <sys/time.h>

#include <algorithm>
#include <csignal>
#include <cstdint>
#include <ctime>

#include "base/time.h"
#include "process/process.h"
#include "signal/signal_timer.h"
#include "system_call.h"

namespace kernel {
namespace {

constexpr Nanoseconds kMicrosecond = 1000;

// Linux's __kernel_old_timeval, which these calls have even with 64-bit times.
struct OldTimeval {
  long seconds;
  long microseconds;
};

struct OldSetting {
  OldTimeval interval;
  OldTimeval left;
};

SignalTimer* IntervalTimer(int which) {
  constexpr int kSignals[] = {SIGALRM, SIGVTALRM, SIGPROF};
  if (which < ITIMER_REAL || which > ITIMER_PROF) return nullptr;
  SignalTimer*& timer = CurrentProcess().interval_timers[which];
  if (timer == nullptr) {
    timer = new SignalTimer(which == ITIMER_REAL ? CLOCK_MONOTONIC : CLOCK_PROCESS_CPUTIME_ID,
                            {.number = kSignals[which], .code = SI_KERNEL}, 0);
  }
  return timer;
}

Nanoseconds FromTimeval(OldTimeval time) {
  const bool valid = time.microseconds >= 0 && time.microseconds < kSecond / kMicrosecond;
  return valid ? ToNanoseconds({time.seconds, time.microseconds * kMicrosecond}) : -EINVAL;
}

// A running timer never reads as stopped.
OldTimeval ToTimeval(Nanoseconds time) {
  if (time > 0) time = std::max(time, kMicrosecond);
  return {static_cast<long>(time / kSecond), static_cast<long>(time % kSecond / kMicrosecond)};
}

long WriteSetting(User<OldSetting> address, TimerSetting setting) {
  return address.Write({ToTimeval(setting.interval), ToTimeval(setting.left)});
}

}  // namespace

SYSTEM_CALL(getitimer, (int which, User<OldSetting> address)) {
  const SignalTimer* const timer = IntervalTimer(which);
  return timer == nullptr ? -EINVAL : WriteSetting(address, timer->Get());
}

SYSTEM_CALL(setitimer, (int which, User<OldSetting> change, User<OldSetting> old)) {
  OldSetting given{};
  if (change) RETURN_IF_ERROR(change.Read(given));
  const TimerSetting setting{FromTimeval(given.interval), FromTimeval(given.left)};
  SignalTimer* const timer = IntervalTimer(which);
  if (timer == nullptr || setting.interval < 0 || setting.left < 0) return -EINVAL;
  const TimerSetting before = timer->Get();
  timer->Set(setting, false);
  return old ? WriteSetting(old, before) : 0;
}

}  // namespace kernel
