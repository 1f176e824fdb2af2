#include "wait/threading.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "base/list.h"
#include "gate/stack_check.h"
#include "gate/switch_points.h"
#include "host/clock.h"
#include "host/poll.h"
#include "host/results.h"
#include "host/threads.h"
#include "thread/preemption.h"
#include "wait/cpu_accounting.h"
#include "wait/thread_hooks.h"
#include "wait/timer.h"

namespace kernel {
namespace {

// A thread that keeps making calls without blocking lets the others run after this many, or when
// its time slice is over. Only some of its calls read the clock.
constexpr int kCallsPerTimeSlice = 1000;
constexpr int kCallsPerClockRead = 8;

struct LockWaiter : ListNode<> {
  int host_thread = host::CurrentThread();
};

constinit List<LockWaiter> lock_waiters;
constinit int calls_left = kCallsPerTimeSlice;
constinit Nanoseconds slice_end = 0;

// The tasks that are not suspended in Block.
constinit int awake_tasks = 1;

// The thread that waits for the host. It suspends itself while there is nothing to wait for, so
// that the host can recognize a deadlock.
constinit int poller = 0;
constinit bool poller_suspended = true;

constinit CpuAccounting accounting;

void Acquire() {
  while (locked) {
    LockWaiter waiter;
    lock_waiters.PushBack(waiter);
    host::SuspendThread();
  }
  locked = true;
  host::ForgetDestination();
  if (awake_tasks > 0) accounting.SwitchTo(current_task);
}

// Returns whether any thread was waiting for the lock. It is not handed over, since two busy
// threads would then switch at every call.
bool Release() {
  locked = false;
  const bool contended = !lock_waiters.empty();
  while (const LockWaiter* const waiter = lock_waiters.PopFront()) {
    host::ResumeThread(waiter->host_thread);
  }
  return contended;
}

// Makes the poller wait for the watches and timers that are new.
void InformPoller() {
  host::SetAlarm(EarliestDeadline());
  while (host::HasNewWatches()) {
    if (!host::Collect()) continue;
    // The alarm may have been among what was found.
    RunDueTimers();
    host::SetAlarm(EarliestDeadline());
  }
  // The background watch matters only to the last thread that goes to sleep.
  if (poller_suspended && (awake_tasks > 1 ? host::HasForegroundWatch() : host::CanBeWoken())) {
    poller_suspended = false;
    host::ResumeThread(poller);
  }
}

void CountCall() {
  --calls_left;
  if (calls_left <= 0 || calls_left % kCallsPerClockRead != 0) return;
  const Nanoseconds now = host::Now();
  if (calls_left == kCallsPerTimeSlice - kCallsPerClockRead) slice_end = now + kTimeSlice;
  if (now >= slice_end) calls_left = 0;
}

void UnlockAndShare() {
  CountCall();
  InformPoller();
  if (Release() || calls_left <= 0) {
    calls_left = kCallsPerTimeSlice;
    host::YieldThread();
    if (awake_tasks > 0) accounting.SwitchTo(current_task);
  }
}

void YieldToOthers() {
  calls_left = 0;
  const Unlocked unlocked;
}

void CountAwake(Task& task) {
  ++awake_tasks;
  if (idle_since == kNever) return;
  const Nanoseconds now = host::Now();
  idle_time += now - std::exchange(idle_since, kNever);
  accounting.Charge(now, &task);
  // The slice has passed while no thread ran, and would end in the middle of the next request.
  RestartTimeSlice();
}

void CountAsleep() {
  if (--awake_tasks > 0) return;
  idle_since = host::Now();
  accounting.Charge(idle_since, nullptr);
}

void Sleep(Task& task) {
  InformPoller();
  if (!task.blocked) {
    // Programs poll with short sleeps, so the others must run after this call.
    if (awake_tasks > 1) calls_left = 0;
    return;
  }
  CountAsleep();
  task.suspended = true;
  calls_left = kCallsPerTimeSlice;
  Release();
  host::SuspendThread();
  Acquire();
}

bool SleepWithoutLock(Task& task) {
  if (awake_tasks == 1) return false;
  --awake_tasks;
  task.blocked = task.suspended = true;
  calls_left = kCallsPerTimeSlice;
  host::SuspendThread();
  accounting.SwitchTo(&task);
  return true;
}

void Resume(Task& task) {
  if (!std::exchange(task.suspended, false)) return;
  CountAwake(task);
  host::ResumeThread(task.host_thread);
}

[[noreturn]] void Poll(host::ThreadStart*) {
  Acquire();
  for (;;) {
    CatchUp();
    InformPoller();
    if (!host::CanBeWoken()) {
      poller_suspended = true;
      Release();
      host::SuspendThread();
      Acquire();
    } else if (host::HasPollSet()) {
      const Unlocked unlocked;
      host::Await();
    } else {
      // Nothing can be added to a plain `poll` in progress, so it must be short.
      host::SetAlarm(std::min(EarliestDeadline(), host::Now() + kMillisecond));
      if (awake_tasks == 0) host::Await();
      YieldToOthers();
    }
  }
}

void CreatePoller() {
  constexpr size_t kStackSize = 65536;
  alignas(16) static char stack[kStackSize];
  static host::ThreadStart start;
  start = {stack + kStackSize, __builtin_thread_pointer(), Poll};
  gate::poller_stack = {reinterpret_cast<uintptr_t>(stack), kStackSize};
  poller = host::CreateThread(&start);
}

void PointAtSystemCall(const char* name, uint32_t kind) {
  // The other points yield by that call.
  if (name == nullptr || std::string_view(name) == "end_turn") return;
  if (!gate::ShouldYield(reinterpret_cast<uintptr_t>(name) << kPointKindBits | kind, 0)) return;
  host::YieldThread();
  if (awake_tasks > 0) accounting.SwitchTo(current_task);
}

Nanoseconds CpuTimeOf(const Task& task) { return accounting.TimeOf(task); }

bool OnPoller() { return host::CurrentThread() == poller; }

bool OnNoThread() { return host::CurrentThread() == 0; }

constexpr ThreadHooks kHooks = {Acquire,  UnlockAndShare, Sleep,
                                Resume,   YieldToOthers,  CpuTimeOf,
                                OnPoller, OnNoThread,     SleepWithoutLock};

}  // namespace

void StartThreading() {
  if (thread_hooks != nullptr) return;
  main_task.cpu_time = CpuTime(main_task);
  accounting.Charge(host::Now(), &main_task);
  locked = true;
  thread_hooks = &kHooks;
  if (backtab_is_simulated) gate::point_at_system_call = PointAtSystemCall;
  main_task.host_thread = host::CurrentThread();
}

void StartTask(Task& task, host::ThreadStart& start) {
  task.host_thread = host::CreateThread(&start);
  // Second, so that the host's messages call the program's first new thread number 2.
  if (poller == 0) CreatePoller();
  task.suspended = true;
  Resume(task);
}

void LeaveTask() {
  InformPoller();
  CountAsleep();
  accounting.Forget(*current_task);
  Release();
}

}  // namespace kernel
