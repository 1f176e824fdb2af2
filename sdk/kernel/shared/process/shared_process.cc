#include "shared/process/shared_process.h"

#include <algorithm>

#include "process/placement.h"

namespace kernel {
namespace {

constinit Vector<Process*> processes;

bool HasGroup(int group, int session) {
  return std::ranges::any_of(processes, [&](const Process* process) {
    return process->group == group && process->session == session;
  });
}

}  // namespace

UserStack::UserStack(AddressSpace& memory, UserAddress stack_low, UserAddress stack_top,
                     UserAddress start) {
  low = stack_low;
  top = stack_top;
  pointer = start;
  memory.AddStack(*this);
}

std::span<Process* const> Processes() { return processes; }

AddressSpace& CurrentAddressSpace() { return *Self().memory; }

void AddProcess(SharedProcess& process) { processes.push_back(&process); }

void DeleteProcess(SharedProcess& process) {
  std::erase(processes, &process);
  delete &process;
}

void SetParent(SharedProcess& process, SharedProcess* parent) {
  process.Unlink();
  process.parent = parent;
  process.parent_id = parent != nullptr ? parent->id : kInitProcessId;
  process.parent_thread = nullptr;
  if (parent == nullptr) return;
  parent->children.PushBack(process);
  process.parent_thread = parent == &Self() ? &CurrentThread() : &HeirThread(*parent);
}

const Thread& HeirThread(SharedProcess& process) {
  for (const Thread& thread : process.threads) {
    if (!thread.task.killed) return thread;
  }
  return *process.threads.front();
}

bool IsOrphanedGroup(int group) {
  return std::ranges::none_of(processes, [group](const Process* listed) {
    const SharedProcess& member = Shared(*listed);
    if (member.group != group || member.state == SharedProcess::State::kZombie) return false;
    return member.id == kFirstProcessId ||
           (member.parent != nullptr && member.parent->group != group &&
            member.parent->session == member.session);
  });
}

void ReleaseVforkParent(SharedProcess& process) {
  VforkWait* const wait = std::exchange(process.vfork_wait, nullptr);
  if (wait == nullptr) return;
  wait->done = true;
  Wake(wait->task);
}

// The first process may ask for the session and the group that it has, as in a linked kernel.
long CheckGroupChange(const Process& process, int group) {
  const SharedProcess& self = Self();
  if (&process != &self) {
    if (Shared(process).parent != &self) return -ESRCH;
    if (process.session != self.session) return -EPERM;
    if (Shared(process).has_called_exec) return -EACCES;
  }
  const bool leads = group == 0 || group == process.id;
  if (process.session == process.id) return leads && process.id == kFirstProcessId ? 0 : -EPERM;
  if (group == 0) return HasGroup(process.id, process.session) ? -EPERM : 0;
  return leads || HasGroup(group, process.session) ? 0 : -EPERM;
}

Nanoseconds ProcessCpuTime() {
  Nanoseconds time = Self().ended_threads_cpu_time;
  for (const Thread& thread : Threads()) time += CpuTime(thread.task);
  return time;
}

char StateOf(const Process& process) {
  const SharedProcess::State state = Shared(process).state;
  return state == SharedProcess::State::kZombie    ? 'Z'
         : state == SharedProcess::State::kStopped ? 'T'
                                                   : '\0';
}

}  // namespace kernel
