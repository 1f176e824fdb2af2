// A timer that sends a signal: what setitimer and timer_create have in common. As on Linux, a
// periodic timer starts again only when its signal has been taken, and counts the periods that have
// passed meanwhile as overruns.

#ifndef BACKTAB_KERNEL_SIGNAL_SIGNAL_TIMER_H_
#define BACKTAB_KERNEL_SIGNAL_SIGNAL_TIMER_H_

#include "base/time.h"
#include "signal/queue.h"
#include "wait/timer.h"

namespace kernel {

struct Process;

struct TimerSetting {
  Nanoseconds interval = 0;
  // The time until it expires; 0 if it is stopped.
  Nanoseconds left = 0;
};

class SignalTimer : public QueuedSignal, private Timer {
 public:
  // Signal 0 sends nothing. `thread_id` is the thread that gets the signal, or 0 for the process.
  SignalTimer(int clock, const SignalInfo& signal, int thread_id);
  // Withdraws a signal that is still pending.
  ~SignalTimer();

  TimerSetting Get() const;

  // With `absolute`, `setting.left` is a time on the timer's clock.
  void Set(TimerSetting setting, bool absolute);

  // Of the signal that was taken last.
  int overruns() const { return overruns_; }

 private:
  static void Expire(Timer& timer);
  static void Dequeued(QueuedSignal& entry);

  void Schedule();

  // Moves an expiry that has passed into the future. Returns how many periods it skipped.
  int64_t Advance();

  Process& process_;
  const int clock_;
  const int thread_id_;
  // On `clock_`.
  Nanoseconds expiry_ = kNever;
  Nanoseconds interval_ = 0;
  // Whether the timer has expired and waits for its signal to be taken.
  bool expired_ = false;
  int overruns_ = 0;
  // Valid while the signal is linked.
  SignalQueue* queue_ = nullptr;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SIGNAL_SIGNAL_TIMER_H_
