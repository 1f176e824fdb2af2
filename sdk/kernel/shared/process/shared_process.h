// The processes of a shared kernel, and their tree. A process is listed from its creation until its
// parent has waited for it, and is deleted then. Init is no process: its children have no `parent`,
// and are deleted as soon as they end.

#ifndef BACKTAB_KERNEL_SHARED_PROCESS_SHARED_PROCESS_H_
#define BACKTAB_KERNEL_SHARED_PROCESS_SHARED_PROCESS_H_

#include <csignal>

#include "base/hash_index.h"
#include "process/process.h"
#include "shared/mm/address_space.h"
#include "wait/wait_queue.h"

namespace kernel {

// A stack that threads run on. The child of vfork borrows its parent's.
struct UserStack : RefCounted, AddressSpace::Stack {
  UserStack(AddressSpace& memory, UserAddress stack_low, UserAddress stack_top, UserAddress start);
  bool Contains(UserAddress address) const { return address > low && address <= top; }
  // Once the program switches contexts, `pointer` stays at `low`: suspended frames lie below the
  // stack pointer, and the stacks of contexts may lie in frames.
  bool is_all_live = false;
};

// What waitid reports: CLD_EXITED and an exit status, or another CLD_ code and a signal.
struct ChildEvent {
  int code = 0;  // 0 for none
  int status = 0;
};

// A thread in vfork, until its child calls exec or ends.
struct VforkWait {
  Task& task;
  bool done = false;
};

// The events of SharedProcess::changes.
inline constexpr Events kThreadEnded = 1;
inline constexpr Events kHasEvent = 2;
inline constexpr Events kChildHasEvent = 4;

struct SharedProcess : Process, ListNode<SharedProcess>, Allocated {
  enum class State : uint8_t { kRunning, kStopped, kEnding, kZombie };

  State state = State::kRunning;
  SharedProcess* parent = nullptr;
  // The thread of the parent that has created or adopted it.
  const Thread* parent_thread = nullptr;
  List<SharedProcess, SharedProcess> children;
  WaitQueue changes;
  HashLink by_id;
  HashLink by_group;

  // Null for a zombie.
  Ref<AddressSpace> memory;
  Ref<UserStack> first_stack;

  // The event that its parent has not waited for; from kEnding on, how it ends.
  ChildEvent event;
  // What its parent gets when it ends.
  int exit_signal = SIGCHLD;
  // A fatal signal that arrived while it was stopped.
  int deferred_signal = 0;
  // The session whose controlling terminal it has given up, or 0.
  int session_without_terminal = 0;
  bool has_called_exec = false;
  VforkWait* vfork_wait = nullptr;
  Nanoseconds ended_threads_cpu_time = 0;
};

inline SharedProcess& Shared(Process& process) { return static_cast<SharedProcess&>(process); }
inline const SharedProcess& Shared(const Process& process) {
  return static_cast<const SharedProcess&>(process);
}
inline SharedProcess& Self() { return Shared(CurrentProcess()); }

void AddProcess(SharedProcess& process);
void DeleteProcess(SharedProcess& process);

// With null, init becomes the parent. The calling thread becomes the parent thread if it belongs to
// `parent`, and otherwise that one's HeirThread does.
void SetParent(SharedProcess& process, SharedProcess* parent);

// The thread of a living process that adopts children: the oldest that is not about to end, if any.
const Thread& HeirThread(SharedProcess& process);

// Whether no process of the group has a parent in another group of its session. The first process
// counts as started by a shell, so its group is no orphan while it lives.
bool IsOrphanedGroup(int group);

// Lets the parent of vfork go on.
void ReleaseVforkParent(SharedProcess& process);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_PROCESS_SHARED_PROCESS_H_
