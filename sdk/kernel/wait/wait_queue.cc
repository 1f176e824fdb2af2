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
  while (Waiter* const waiter = (waiters_.empty() ? exclusive_ : waiters_).PopFront()) {
    waiter->callback(*waiter, kQueueDestroyed);
  }
}

bool WaitQueue::NotifyWaiters(Events events) {
  bool woke = false;
  for (Waiter& waiter : waiters_) {
    if ((waiter.interest & events) != 0 && waiter.callback(waiter, events)) woke = true;
  }
  return NotifyExclusive(events) || woke;
}

bool WaitQueue::NotifyExclusive(Events events) {
  for (Waiter& waiter : exclusive_) {
    if ((waiter.interest & events) != 0 && waiter.callback(waiter, events)) return true;
  }
  return false;
}

long WaitQueue::Wait(Events events, Nanoseconds deadline, const char* purpose,
                     Interruptible interruptible) {
  TaskWaiter waiter(events);
  Add(waiter);
  return Block(deadline, purpose, interruptible);
}

void Mutex::Acquire() {
  while (held_) {
    TaskWaiter waiter;
    waiter.exclusive = true;
    waiters_.Add(waiter);
    Block(kNever, "another thread's call on a file", Interruptible::kNo);
  }
  held_ = true;
}

void Mutex::Release() {
  held_ = false;
  waiters_.Notify();
}

}  // namespace kernel
