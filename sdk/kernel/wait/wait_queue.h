// Wait queues: an object tells those who wait for it that some of its events may have happened.
// Events are poll's bits (POLLIN and so on), or whatever the queue's owner defines.

#ifndef BACKTAB_KERNEL_WAIT_WAIT_QUEUE_H_
#define BACKTAB_KERNEL_WAIT_WAIT_QUEUE_H_

#include <cstdint>

#include "base/list.h"
#include "wait/scheduler.h"

namespace kernel {

using Events = uint32_t;

// Sent to all waiters of a queue that is destroyed; they have left it by then.
inline constexpr Events kQueueDestroyed = 1U << 27;
inline constexpr Events kAllEvents = ~Events{0};

// An entry in a wait queue. It leaves the queue when it is destroyed.
struct Waiter : ListNode<> {
  // Must not block, and may remove no waiter but its own. Returns whether it woke a thread.
  using Callback = bool (*)(Waiter& waiter, Events events);

  Waiter(Callback notify, Events wanted) : callback(notify), interest(wanted) {}

  Callback callback;
  Events interest;
  // Of the exclusive waiters, a notification reaches only those up to the first that wakes a
  // thread. Set it before Add. Threads that may leave an event to others use wait/wait_line.h.
  bool exclusive = false;
};

// A waiter that wakes the thread which created it.
struct TaskWaiter : Waiter {
  explicit TaskWaiter(Events wanted = kAllEvents);
  Task& task;
};

class WaitQueue {
 public:
  constexpr WaitQueue() = default;
  ~WaitQueue();

  bool empty() const { return waiters_.empty() && exclusive_.empty(); }
  void Add(Waiter& waiter) { (waiter.exclusive ? exclusive_ : waiters_).PushBack(waiter); }

  // Calls the waiters that are interested in any of the events. Returns whether a thread woke.
  bool Notify(Events events = kAllEvents & ~kQueueDestroyed) {
    return !empty() && NotifyWaiters(events);
  }

  // The same for the exclusive waiters alone.
  bool NotifyExclusive(Events events);

  // Blocks until one of the events is notified; results as for Block.
  long Wait(Events events, Nanoseconds deadline, const char* purpose,
            Interruptible interruptible = Interruptible::kYes);

 private:
  bool NotifyWaiters(Events events);

  List<Waiter> waiters_;
  List<Waiter> exclusive_;
};

// A lock for what must stay consistent across a Block or an Unlocked, such as a file's position.
class Mutex {
 public:
  constexpr Mutex() = default;
  void Acquire();
  void Release();
  bool held() const { return held_; }

 private:
  WaitQueue waiters_;
  bool held_ = false;
};

class MutexLock {
 public:
  explicit MutexLock(Mutex& mutex) : mutex_(mutex) { mutex_.Acquire(); }
  MutexLock(const MutexLock&) = delete;
  MutexLock& operator=(const MutexLock&) = delete;
  ~MutexLock() { mutex_.Release(); }

 private:
  Mutex& mutex_;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_WAIT_WAIT_QUEUE_H_
