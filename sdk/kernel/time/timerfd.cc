// timerfd: a timer whose expirations are read from a descriptor.

#include <sys/timerfd.h>

#include <algorithm>
#include <cstdint>

#include "fd/table.h"
#include "host/clock.h"
#include "system_call.h"
#include "time/clocks.h"
#include "wait/timer.h"

namespace kernel {
namespace {

// Linux's __kernel_itimerspec.
struct TimerfdSetting {
  Timespec interval;
  Timespec value;
};

// As in Linux, a periodic timer that has expired rests until the program looks at it, and the
// missed periods are then computed. A short period therefore costs nothing while nothing reads it.
class TimerFd final : public File, private Timer {
 public:
  TimerFd(int clock, int flags)
      : File(Kind::kTimerFd, O_RDWR | (flags & TFD_NONBLOCK)), Timer(Expire), clock_(clock) {}

  long Read(IoVector& vector) override {
    if (vector.remaining() < sizeof expirations_) return -EINVAL;
    for (;;) {
      Count(host::Now());
      if (expirations_ > 0) break;
      RETURN_IF_ERROR(WaitFor(kReadable, "a timerfd"));
    }
    const uint64_t value = std::exchange(expirations_, 0);
    return static_cast<long>(
        vector.CopyOut({reinterpret_cast<const uint8_t*>(&value), sizeof value}));
  }

  int64_t Seek(int64_t /*offset*/, int /*whence*/) override { return 0; }

  Events Readiness(Events /*interest*/) override {
    const bool rests = next_ != kNever && deadline() == kNever;
    return expirations_ > 0 || rests ? POLLIN : 0;
  }

  TimerfdSetting Get() {
    const Nanoseconds now = host::Now();
    if (deadline() <= now) waiters().Notify(kReadable);
    Count(now);
    return {ToTimespec(interval_), ToTimespec(next_ == kNever ? 0 : next_ - now)};
  }

  void Set(Nanoseconds value, Nanoseconds interval, bool absolute) {
    interval_ = interval;
    expirations_ = 0;
    next_ = kNever;
    if (value != 0) {
      const Nanoseconds instant =
          absolute ? ToDeadline(clock_, value) : AddTimes(host::Now(), value);
      next_ = std::min(instant, kNever - 1);
    }
    Start(next_);
  }

 private:
  static void Expire(Timer& timer) { static_cast<TimerFd&>(timer).waiters().Notify(kReadable); }

  // Adds the expirations up to `now`, and starts the timer for the next one.
  void Count(Nanoseconds now) {
    if (now < next_) return;
    if (interval_ == 0) {
      ++expirations_;
      next_ = kNever;
    } else {
      const Nanoseconds late = now - next_;
      expirations_ += static_cast<uint64_t>(late / interval_) + 1;
      next_ = std::min(AddTimes(now, interval_ - late % interval_), kNever - 1);
    }
    Start(next_);
  }

  int clock_;
  // The first expiration that is not counted yet; kNever if the timer is disarmed.
  Nanoseconds next_ = kNever;
  Nanoseconds interval_ = 0;
  uint64_t expirations_ = 0;
};

long FindTimerFd(int descriptor, Ref<TimerFd>& timer) {
  const Ref<File> file = GetFile(descriptor);
  if (!file) return -EBADF;
  if (file->kind() != File::Kind::kTimerFd) return -EINVAL;
  timer = static_cast<TimerFd*>(file.get());
  return 0;
}

}  // namespace

SYSTEM_CALL(timerfd_create, (int clock, int flags)) {
  if ((flags & ~(TFD_CLOEXEC | TFD_NONBLOCK)) != 0) return -EINVAL;
  if (clock == CLOCK_REALTIME_ALARM || clock == CLOCK_BOOTTIME_ALARM) return -EPERM;
  if (clock != CLOCK_REALTIME && clock != CLOCK_MONOTONIC && clock != CLOCK_BOOTTIME) {
    return -EINVAL;
  }
  return Descriptors().Add(MakeRef<TimerFd>(clock, flags), (flags & TFD_CLOEXEC) != 0);
}

SYSTEM_CALL(timerfd_settime64, (int descriptor, int flags, User<TimerfdSetting> wanted,
                                User<TimerfdSetting> previous)) {
  TimerfdSetting setting;
  RETURN_IF_ERROR(wanted.Read(setting));
  const Nanoseconds value = ToNanoseconds(setting.value);
  const Nanoseconds interval = ToNanoseconds(setting.interval);
  if ((flags & ~(TFD_TIMER_ABSTIME | TFD_TIMER_CANCEL_ON_SET)) != 0 || value < 0 || interval < 0) {
    return -EINVAL;
  }
  Ref<TimerFd> timer;
  RETURN_IF_ERROR(FindTimerFd(descriptor, timer));
  if (previous) setting = timer->Get();
  timer->Set(value, interval, (flags & TFD_TIMER_ABSTIME) != 0);
  return previous ? previous.Write(setting) : 0;
}

SYSTEM_CALL(timerfd_gettime64, (int descriptor, User<TimerfdSetting> setting)) {
  Ref<TimerFd> timer;
  RETURN_IF_ERROR(FindTimerFd(descriptor, timer));
  return setting.Write(timer->Get());
}

}  // namespace kernel
