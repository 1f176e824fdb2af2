// Blocking and waking, and the kernel lock.
//
// The host may switch threads in any of its calls, so one lock covers the whole kernel. Kernel code
// is therefore atomic except where it calls Block (also through a wait queue or a Mutex) or has an
// Unlocked. Whatever it read before such a point may have changed after it.
//
// A program with one thread waits for the host in Block itself. With more, a blocked thread is
// suspended, and a thread of the kernel's own waits for the host (wait/threading.h).

#ifndef BACKTAB_KERNEL_WAIT_SCHEDULER_H_
#define BACKTAB_KERNEL_WAIT_SCHEDULER_H_

#include "base/time.h"
#include "wait/thread_hooks.h"

namespace kernel {

// What the scheduler knows of a thread.
struct Task {
  // The host's number for the thread; valid once the program has threads.
  int host_thread = 0;
  // Whether it is in Block and has not been woken.
  bool blocked = false;
  // Whether it is blocked and the host has suspended it.
  bool suspended = false;
  // Whether a signal or a cancellation is waiting for it. Interruptible waits then end with
  // kRestart. Whoever sets this calls Wake.
  bool interrupted = false;
  // Whether CallHooks::after_call must run after the present call.
  bool needs_attention = false;
  // In a shared kernel: whether it must end when it leaves the kernel, and stays interrupted until
  // then; and whether its process is stopped, so that no interruptible wait ends.
  bool killed = false;
  bool stopped = false;
  // Whether a WaitLine has woken it in place of other threads. Block then returns even if the
  // process has been stopped since.
  bool has_turn = false;
  // Whether it is in a system call; not while it runs a signal handler.
  bool in_kernel = false;
  // See CpuTime.
  Nanoseconds cpu_time = 0;
  // While it is blocked: completes "waits for ..." in the report of a deadlock.
  const char* purpose = nullptr;
};

extern constinit Task main_task;

// The calling thread's. Meaningless in the callbacks of timers and host events.
extern constinit thread_local Task* current_task;

enum class Interruptible : bool { kNo, kYes };

// Blocks the calling thread and lets others run. Returns 0 after Wake, -ETIMEDOUT at the deadline,
// or kRestart if the thread is interrupted. Callers loop, since a wake-up may be spurious.
long Block(Nanoseconds deadline, const char* purpose,
           Interruptible interruptible = Interruptible::kYes);

// Ends the task's Block, if it is in one. The caller keeps running.
void Wake(Task& task);

// Lets other threads run, if there are any.
void Yield();

// Runs the timers that are due and takes in the host's events, without waiting. Calls that report
// readiness begin with this.
void CatchUp();

// Called at the start of the program: the time before it counts as idle.
void StartScheduler();

// The part of host::Now() in which no thread of the program was running.
Nanoseconds IdleTime();

// The time for which the task has run.
Nanoseconds CpuTime(const Task& task);

// Whether the caller is kernel code, or library code that the kernel has called.
bool InKernel();

// Whether the host has called the program between the turns of its threads.
bool InHostCallback();

// For the entries to the kernel; all else uses Unlocked.
inline void Lock() {
  if (thread_hooks != nullptr) thread_hooks->lock();
}
inline void Unlock() {
  if (thread_hooks != nullptr) thread_hooks->unlock();
}

// Releases the kernel lock during a host call that may take long, such as fsync. Touch no kernel
// state while it exists.
class Unlocked {
 public:
  Unlocked() { Unlock(); }
  Unlocked(const Unlocked&) = delete;
  Unlocked& operator=(const Unlocked&) = delete;
  ~Unlocked() { Lock(); }
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_WAIT_SCHEDULER_H_
