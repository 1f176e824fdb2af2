// The threads of a process. A thread is in the list from its creation until it exits; the main
// thread may exit before the others.

#ifndef BACKTAB_KERNEL_THREAD_THREAD_H_
#define BACKTAB_KERNEL_THREAD_THREAD_H_

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/list.h"
#include "base/ref.h"
#include "base/stack_range.h"
#include "base/user_memory.h"
#include "signal/queue.h"
#include "wait/scheduler.h"

namespace kernel {

struct Process;

struct ThreadSignals {
  SignalSet mask = 0;
  SignalQueue queue;
  // The signals that it waits for in rt_sigtimedwait.
  SignalSet awaited = 0;
  // The mask that the present call has replaced, if Task::needs_attention.
  SignalSet saved_mask = 0;
  StackRange alternate_stack;
  bool disarms_alternate_stack = false;
  // The alternate stack that a handler last ran on, which may have been disarmed since.
  StackRange handler_stack;
};

struct Thread : ListNode<Thread> {
  static constexpr size_t kNameSize = 16;

  constexpr Thread(Process& owner, Task& own_task, int thread_id)
      : process(owner), task(own_task), id(thread_id) {}

  Process& process;
  Task& task;
  // A thread that calls exec takes the id of its process.
  int id;
  // Use ThreadName and SetThreadName.
  char name[kNameSize] = {};
  bool named = false;
  uint8_t policy = 0;
  // SCHED_RESET_ON_FORK. Children lose only the flag, since no thread has a privileged setting.
  bool resets_on_fork = false;
  uint8_t niceness = 0;
  // What its process gets when the thread that is its parent ends; see PR_SET_PDEATHSIG.
  uint8_t death_signal = 0;
  // Use AffinityOf.
  uint64_t excluded_processors = 0;
  // On the monotonic clock. With the id, it tells the thread from any other that has ever been.
  Nanoseconds started = 0;
  // The word that is cleared, and woken as a futex, when the thread exits.
  UserAddress exit_word = 0;
  UserAddress robust_list = 0;
  ThreadSignals signals;

  // Its entry in the table that FindThread searches.
  struct IdEntry : ListNode<> {
    Thread* thread = nullptr;
  } id_entry;
};

// What remains of a main thread that has exited, until its process is reaped. It is in no list.
struct ZombieThread : RefCounted {
  explicit ZombieThread(const Thread& original);

  Task task;
  Thread thread;
};

inline bool IsZombie(const Thread& thread) { return !thread.linked(); }

extern constinit thread_local Thread* current_thread;

// Meaningless in the callbacks of timers and host events.
inline Thread& CurrentThread() { return *current_thread; }

// For what enters the kernel without a system call.
inline void EnterKernel() {
  current_task->in_kernel = true;
  Lock();
}

inline void LeaveKernel() {
  Unlock();
  current_task->in_kernel = false;
}

// Those of the calling process, the oldest first.
List<Thread, Thread>& Threads();
int ThreadCount();

// Null if there is no such thread. 0 is the calling thread.
Thread* FindThread(int id);
// The same among the threads of the calling process.
Thread* FindOwnThread(int id);

// These also find a zombie.
Thread& MainThreadOf(Process& process);
Thread* FindThreadOrZombie(int id);

// The threads of a process, a zombie included.
int CountThreadsAndZombie(const Process& process);

// An id that no thread, process, process group or session has.
int NewThreadId();
// The one that it has returned last.
int LastThreadId();

// Makes the host's calling thread this one.
void Become(Thread& thread);

// The program's name, unless the thread or one that created it was given another.
std::string_view ThreadName(const Thread& thread);

// Keeps the first 15 bytes.
void SetThreadName(Thread& thread, std::string_view name);

// Adds a new thread to its process. It inherits its settings from the calling thread.
void AddThread(Thread& thread);

// Does all that ends the calling thread except to stop it: releases its robust futexes, passes its
// signals on and wakes the thread that joins it.
void RetireThread();

}  // namespace kernel

#endif  // BACKTAB_KERNEL_THREAD_THREAD_H_
