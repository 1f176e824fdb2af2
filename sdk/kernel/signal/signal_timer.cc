#include "signal/signal_timer.h"

#include <algorithm>
#include <climits>

#include "host/clock.h"
#include "process/process.h"
#include "thread/preemption.h"
#include "time/clocks.h"

namespace kernel {

SignalTimer::SignalTimer(int clock, const SignalInfo& signal, int thread_id)
    : Timer(Expire, Urgency::kPrompt),
      process_(CurrentProcess()),
      clock_(clock),
      thread_id_(thread_id) {
  LinkPreemption();
  info = signal;
  dequeued = Dequeued;
}

SignalTimer::~SignalTimer() {
  if (linked()) queue_->Remove(*this);
}

TimerSetting SignalTimer::Get() const {
  if (expiry_ == kNever) return {interval_, 0};
  const Nanoseconds left = expiry_ - ReadClock(clock_);
  if (left > 0) return {interval_, left};
  if (interval_ > 0) return {interval_, interval_ + left % interval_};
  // A timer that is about to send its signal still counts as running.
  return {0, deadline() == kNever ? 0 : 1};
}

void SignalTimer::Set(TimerSetting setting, bool absolute) {
  expired_ = false;
  overruns_ = 0;
  if (setting.left == 0) {
    interval_ = 0;
    expiry_ = kNever;
    Stop();
    return;
  }
  interval_ = setting.interval;
  const Nanoseconds start = absolute ? 0 : std::max<Nanoseconds>(ReadClock(clock_), 0);
  expiry_ = std::min(AddTimes(start, setting.left), kNever - 1);
  if (info.number != 0) Schedule();
}

void SignalTimer::Schedule() {
  const Nanoseconds deadline = ToDeadline(clock_, expiry_);
  // A CPU clock stands still while the program sleeps, which must not become a busy wait.
  Start(IsCpuClock(clock_) ? std::max(deadline, host::Now() + kMillisecond) : deadline);
}

int64_t SignalTimer::Advance() {
  const Nanoseconds late = std::max<Nanoseconds>(ReadClock(clock_) - expiry_, 0);
  const int64_t skipped = late / interval_;
  expiry_ = AddTimes(expiry_ + skipped * interval_, interval_);
  return skipped;
}

void SignalTimer::Expire(Timer& timer) {
  auto& self = static_cast<SignalTimer&>(timer);
  const ActingAs owner(self.process_);
  const Nanoseconds now = ReadClock(self.clock_);
  Thread* const target = self.thread_id_ == 0 ? nullptr : FindOwnThread(self.thread_id_);
  // The thread of the clock, or the target, has exited.
  if (now < 0 || (self.thread_id_ != 0 && target == nullptr)) return;
  if (now < self.expiry_) {
    self.Schedule();
    return;
  }
  self.expired_ = true;
  if (self.linked()) return;
  self.queue_ = SendSignal(target, self);
  if (self.queue_ != nullptr || self.interval_ == 0) return;
  // The signal is ignored for now.
  self.expired_ = false;
  self.Advance();
  self.Start(std::max(ToDeadline(self.clock_, self.expiry_), host::Now() + kMillisecond));
}

void SignalTimer::Dequeued(QueuedSignal& entry) {
  auto& self = static_cast<SignalTimer&>(entry);
  self.overruns_ = 0;
  if (std::exchange(self.expired_, false) && self.interval_ > 0) {
    self.overruns_ = static_cast<int>(std::min<int64_t>(self.Advance(), INT_MAX));
    self.Schedule();
  }
  if (self.info.code == SI_TIMER) self.info.user = self.overruns_;
}

}  // namespace kernel
