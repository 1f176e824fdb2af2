#include "wait/scheduler.h"

#include <cerrno>

#include "host/clock.h"
#include "host/poll.h"
#include "system_call.h"
#include "wait/thread_hooks.h"
#include "wait/timer.h"

namespace kernel {

// It is in the kernel from the start of the program to the end of its first call.
constinit Task main_task{.in_kernel = true};
constinit thread_local Task* current_task = &main_task;
constinit const ThreadHooks* thread_hooks = nullptr;
constinit bool locked = false;
constinit Nanoseconds idle_time = 0;
constinit Nanoseconds idle_since = kNever;

namespace {

class Timeout : public Timer {
 public:
  explicit Timeout(Task& task) : Timer(Expire), task_(task) {}
  bool expired() const { return expired_; }

 private:
  static void Expire(Timer& timer) {
    auto& self = static_cast<Timeout&>(timer);
    // A task that was woken in time has not timed out, however late it runs.
    self.expired_ = self.task_.blocked;
    Wake(self.task_);
  }

  Task& task_;
  bool expired_ = false;
};

void WaitForHost(const Task& task) {
  RunDueTimers();
  while (task.blocked) {
    host::SetAlarm(EarliestDeadline());
    if (!host::HasNewWatches() || !host::Collect()) {
      const Nanoseconds start = host::Now();
      host::Await();
      idle_time += host::Now() - start;
      host::Collect();
    }
    RunDueTimers();
  }
}

}  // namespace

long Block(Nanoseconds deadline, const char* purpose, Interruptible interruptible) {
  Task& task = *current_task;
  const bool heeds_signals = interruptible == Interruptible::kYes;
  if (heeds_signals && task.interrupted) return kRestart;
  Timeout timeout(task);
  timeout.Start(deadline);
  task.purpose = purpose;
  do {
    task.blocked = true;
    if (thread_hooks != nullptr) {
      thread_hooks->sleep(task);
    } else {
      WaitForHost(task);
    }
  } while (task.stopped && heeds_signals && !task.has_turn);
  if (timeout.expired()) return -ETIMEDOUT;
  return heeds_signals && task.interrupted ? kRestart : 0;
}

void Wake(Task& task) {
  if (!task.blocked) return;
  task.blocked = false;
  if (thread_hooks != nullptr) thread_hooks->wake(task);
}

void Yield() {
  if (thread_hooks != nullptr) thread_hooks->yield();
}

void CatchUp() {
  host::Collect();
  RunDueTimers();
}

void StartScheduler() { idle_time = host::Now(); }

Nanoseconds IdleTime() { return idle_time + (idle_since == kNever ? 0 : host::Now() - idle_since); }

Nanoseconds CpuTime(const Task& task) {
  return thread_hooks != nullptr ? thread_hooks->cpu_time(task) : host::Now() - idle_time;
}

bool InKernel() {
  return current_task->in_kernel || (thread_hooks != nullptr && thread_hooks->on_kernel_thread());
}

bool InHostCallback() { return thread_hooks != nullptr && thread_hooks->on_no_thread(); }

}  // namespace kernel
