#include "shared/process/shared_process.h"

#include <algorithm>

#include "process/placement.h"

namespace kernel {
namespace {

constinit Vector<Process*> processes;
constinit HashIndex<SharedProcess> processes_by_id;
constinit HashIndex<SharedProcess> processes_by_group;

bool HasGroup(int group, int session) {
  for (const SharedProcess& member : processes_by_group.Find(group)) {
    if (member.session == session) return true;
  }
  return false;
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

Process* FindProcess(int id) {
  // Init's thread belongs to a process that is not listed, and has the first one's id.
  return id == 0 ? &CurrentProcess() : processes_by_id.Find(id).front();
}

Vector<Process*> ProcessesInGroup(int group) {
  Vector<Process*> members;
  for (SharedProcess& member : processes_by_group.Find(group)) members.push_back(&member);
  return members;
}

void SetGroup(Process& process, int group) {
  process.group = group;
  processes_by_group.Insert(Shared(process), Shared(process).by_group, group);
}

AddressSpace& CurrentAddressSpace() { return *Self().memory; }

void AddProcess(SharedProcess& process) {
  processes.push_back(&process);
  processes_by_id.Insert(process, process.by_id, process.id);
  SetGroup(process, process.group);
}

void DeleteProcess(SharedProcess& process) {
  processes.erase(std::find(processes.rbegin(), processes.rend(), &process).base() - 1);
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
  for (const SharedProcess& member : processes_by_group.Find(group)) {
    if (member.state == SharedProcess::State::kZombie) continue;
    if (member.id == kFirstProcessId ||
        (member.parent != nullptr && member.parent->group != group &&
         member.parent->session == member.session)) {
      return false;
    }
  }
  return true;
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
