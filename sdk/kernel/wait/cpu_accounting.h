// Divides the program's running time among its threads.
//
// Reading the clock costs a fifth of a thread switch. So during a long run of quick switches only
// some are timed, until the program first asks for a thread's time.

#ifndef BACKTAB_KERNEL_WAIT_CPU_ACCOUNTING_H_
#define BACKTAB_KERNEL_WAIT_CPU_ACCOUNTING_H_

#include "host/clock.h"
#include "wait/scheduler.h"

namespace kernel {

class CpuAccounting {
 public:
  // Gives the time since the last charge to the task that was running. `next` may be null.
  void Charge(Nanoseconds now, Task* next) {
    if (running_ != nullptr) running_->cpu_time += now - since_;
    if (now - since_ > kQuick) quick_switches_ = 0;
    running_ = next;
    since_ = now;
  }

  void SwitchTo(Task* next) {
    if (next == running_) return;
    ++quick_switches_;
    if (!exact_ && quick_switches_ > kLongRun && quick_switches_ % kSampling != 0) {
      running_ = next;
    } else {
      Charge(host::Now(), next);
    }
  }

  // For a task that ends.
  void Forget(const Task& task) {
    if (running_ == &task) SwitchTo(nullptr);
  }

  Nanoseconds TimeOf(const Task& task) {
    exact_ = true;
    Charge(host::Now(), running_);
    return task.cpu_time;
  }

 private:
  // Longer than a step of any browser's clock.
  static constexpr Nanoseconds kQuick = 2 * kMillisecond;
  static constexpr unsigned kLongRun = 1000;
  static constexpr unsigned kSampling = 63;

  Task* running_ = nullptr;
  Nanoseconds since_ = 0;
  unsigned quick_switches_ = 0;
  bool exact_ = false;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_WAIT_CPU_ACCOUNTING_H_
