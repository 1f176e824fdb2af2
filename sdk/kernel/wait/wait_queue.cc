#include "wait/wait_queue.h"

namespace kernel {
namespace {

bool WakeTask(Waiter& waiter, Events) {
  Task& task = static_cast<TaskWaiter&>(waiter).task;
  // The event must not wait for a stopped process to continue.
  const bool will_act = task.blocked && !task.stopped;
  Wake(task);
  return will_act;
}

}  // namespace

TaskWaiter::TaskWaiter(Events wanted) : Waiter(WakeTask, wanted), task(*current_task) {}

WaitQueue::~WaitQueue() {
  while (Waiter* const waiter = waiters_.PopFront()) waiter->callback(*waiter, kQueueDestroyed);
}

bool WaitQueue::NotifyWaiters(Events events) {
  bool woke = false;
  bool woke_exclusive = false;
  for (Waiter& waiter : waiters_) {
    const bool exclusive = waiter.exclusive;
    if ((waiter.interest & events) == 0 || (exclusive && woke_exclusive)) continue;
    if (!waiter.callback(waiter, events)) continue;
    woke = true;
    woke_exclusive = woke_exclusive || exclusive;
  }
  return woke;
}

long WaitQueue::Wait(Events events, Nanoseconds deadline, const char* purpose,
                     Interruptible interruptible) {
  TaskWaiter waiter(events);
  Add(waiter);
  return Block(deadline, purpose, interruptible);
}

void Mutex::Acquire() {
  while (held_) {
    waiters_.Wait(kAllEvents, kNever, "another thread's call on a file", Interruptible::kNo);
  }
  held_ = true;
}

void Mutex::Release() {
  held_ = false;
  waiters_.Notify();
}

}  // namespace kernel
