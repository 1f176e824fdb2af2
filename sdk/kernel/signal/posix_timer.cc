// timer_create and its relatives. musl implements SIGEV_THREAD with SIGEV_THREAD_ID.

#include <csignal>
#include <cstdint>
#include <ctime>

#include "base/containers.h"
#include "base/time.h"
#include "process/process.h"
#include "signal/signal_timer.h"
#include "system_call.h"
#include "thread/thread.h"
#include "time/clocks.h"

namespace kernel {
namespace {

// The start of Linux's struct sigevent.
struct Notification {
  uint32_t value;
  int32_t number;
  int32_t method;
  int32_t thread_id;
};

struct Itimerspec {
  Timespec interval;
  Timespec left;
};

SignalTimer* FindTimer(size_t id) {
  const std::span<SignalTimer* const> timers = CurrentProcess().posix_timers.slots();
  return id < timers.size() ? timers[id] : nullptr;
}

// A timer is checked on any thread, so its clock must name its thread.
int BindClock(int clock) {
  constexpr int kThreadClock = 6;
  const bool own_thread = clock == CLOCK_THREAD_CPUTIME_ID || clock == (~0 << 3 | kThreadClock);
  return own_thread ? ~CurrentThread().id << 3 | kThreadClock : clock;
}

long Check(const Notification& notification) {
  switch (notification.method) {
    case SIGEV_NONE:
      return 0;
    case SIGEV_THREAD_ID:
      if (notification.thread_id <= 0 || FindOwnThread(notification.thread_id) == nullptr) {
        return -EINVAL;
      }
      [[fallthrough]];
    case SIGEV_SIGNAL:
    case SIGEV_THREAD:
      return IsSignal(notification.number) ? 0 : -EINVAL;
    default:
      return -EINVAL;
  }
}

long WriteSetting(User<Itimerspec> address, TimerSetting setting) {
  return address.Write({ToTimespec(setting.interval), ToTimespec(setting.left)});
}

}  // namespace

SYSTEM_CALL(timer_create, (int clock, User<Notification> address, User<int> result)) {
  SlotTable<SignalTimer*>& posix_timers = CurrentProcess().posix_timers;
  const auto id = static_cast<int>(posix_timers.next());
  Notification notification{static_cast<uint32_t>(id), SIGALRM, SIGEV_SIGNAL, 0};
  if (address) RETURN_IF_ERROR(address.Read(notification));
  RETURN_IF_ERROR(CheckTimerClock(clock));
  RETURN_IF_ERROR(Check(notification));
  if (static_cast<uint64_t>(id) >= SoftLimit(RLIMIT_SIGPENDING)) return -EAGAIN;
  RETURN_IF_ERROR(result.Write(id));

  const SignalInfo signal{.number = notification.method == SIGEV_NONE ? 0 : notification.number,
                          .code = SI_TIMER,
                          .sender = id,
                          .value = notification.value};
  const int thread_id = notification.method == SIGEV_THREAD_ID ? notification.thread_id : 0;
  posix_timers.Add(new SignalTimer(BindClock(clock), signal, thread_id));
  return 0;
}

SYSTEM_CALL(timer_delete, (size_t id)) {
  if (FindTimer(id) == nullptr) return -EINVAL;
  delete CurrentProcess().posix_timers.Take(id);
  return 0;
}

SYSTEM_CALL(timer_settime64,
            (size_t id, int flags, User<Itimerspec> change, User<Itimerspec> old)) {
  if (!change) return -EINVAL;
  Itimerspec given{};
  RETURN_IF_ERROR(change.Read(given));
  const TimerSetting setting{ToNanoseconds(given.interval), ToNanoseconds(given.left)};
  SignalTimer* const timer = FindTimer(id);
  if (timer == nullptr || setting.interval < 0 || setting.left < 0) return -EINVAL;
  const TimerSetting before = timer->Get();
  timer->Set(setting, (flags & TIMER_ABSTIME) != 0);
  return old ? WriteSetting(old, before) : 0;
}

SYSTEM_CALL(timer_gettime64, (size_t id, User<Itimerspec> address)) {
  const SignalTimer* const timer = FindTimer(id);
  return timer == nullptr ? -EINVAL : WriteSetting(address, timer->Get());
}

SYSTEM_CALL(timer_getoverrun, (size_t id)) {
  const SignalTimer* const timer = FindTimer(id);
  return timer == nullptr ? -EINVAL : timer->overruns();
}

}  // namespace kernel
