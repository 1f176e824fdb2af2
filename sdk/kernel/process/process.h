// A process: what its threads have in common. A linked kernel has only the first one; a shared
// kernel extends this in shared/process/shared_process.h.

#ifndef BACKTAB_KERNEL_PROCESS_PROCESS_H_
#define BACKTAB_KERNEL_PROCESS_PROCESS_H_

#include <array>
#include <span>
#include <utility>

#include "base/containers.h"
#include "base/list.h"
#include "base/slot_table.h"
#include "fd/table.h"
#include "fs/entry.h"
#include "fs/lock_owner.h"
#include "process/arguments.h"
#include "process/identity.h"
#include "process/limits.h"
#include "signal/pending.h"
#include "thread/thread.h"

namespace kernel {

class SignalTimer;
struct CpuLimitTimer;

// What prctl sets.
struct ProcessSettings {
  static constexpr unsigned long kDefaultTimerSlack = 50'000;

  unsigned long timer_slack = kDefaultTimerSlack;
  bool dumpable = true;
  bool keeps_capabilities = false;
  bool no_new_privileges = false;
  bool subreaper = false;
  bool huge_pages_disabled = false;
};

struct Process {
  int id = kFirstProcessId;
  int parent_id = kInitProcessId;
  // Change it with SetGroup.
  int group = kFirstProcessId;
  int session = kFirstProcessId;

  // The oldest first. Empty once the process has ended.
  List<Thread, Thread> threads;
  int thread_count = 0;
  // Null while the main thread lives.
  Ref<ZombieThread> zombie_thread;

  // Null before the start of the first program.
  Ref<Arguments> arguments;
  // Where the program has its copy of them; 0 until it has started.
  UserAddress arguments_address = 0;
  StackRange main_stack;
  // The file of its program. Null for the node's first program, and for a zombie.
  Ref<File> executable;

  DescriptorTable descriptors;
  // Null for the root.
  Ref<Entry> working_directory;
  uint32_t creation_mask = 022;
  LockOwner locks;

  ProcessSignals signals;
  SignalTimer* interval_timers[3] = {};
  SlotTable<SignalTimer*> posix_timers;
  CpuLimitTimer* cpu_limit_timer = nullptr;

  std::array<Limit, kResourceCount> limits = kInitialLimits;
  ProcessSettings settings;

  // Of the children that it has waited for, and theirs.
  Nanoseconds children_cpu_time = 0;
  bool has_run_exit_hooks = false;
};

// The process of a linked kernel. In a shared kernel its thread is init, which is not listed.
struct FirstProcess : Process {
  constexpr FirstProcess() : thread(*this, main_task, kFirstProcessId) {
    threads.PushBack(thread);
    thread_count = 1;
  }

  Thread thread;
};

extern constinit FirstProcess first_process;
extern constinit thread_local Process* current_process;

// Meaningless in the callbacks of timers and host events, unless they use ActingAs.
inline Process& CurrentProcess() { return *current_process; }

// While it exists, all that is about the calling process is about this one: its descriptors, its
// signals, its memory. The caller must not block meanwhile.
class ActingAs {
 public:
  explicit ActingAs(Process& process) : own_(std::exchange(current_process, &process)) {}
  ActingAs(const ActingAs&) = delete;
  ActingAs& operator=(const ActingAs&) = delete;
  ~ActingAs() { current_process = own_; }

 private:
  Process* own_;
};

// Also zombies, in the order of their creation.
std::span<Process* const> Processes();

// Null if there is no such process. 0 is the calling one.
Process* FindProcess(int id);

// Also zombies.
Vector<Process*> ProcessesInGroup(int group);

void SetGroup(Process& process, int group);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_PROCESS_PROCESS_H_
