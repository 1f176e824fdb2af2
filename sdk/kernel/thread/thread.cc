#include "thread/thread.h"

#include <algorithm>

#include "base/hash_table.h"
#include "host/clock.h"
#include "process/placement.h"
#include "process/process.h"
#include "system_call.h"
#include "thread/futex.h"

namespace kernel {
namespace {

// Linux's default for kernel.pid_max.
constexpr int kIdLimit = 1 << 22;

constinit int last_id = kFirstProcessId;

uint32_t IdOf(const Thread::IdEntry& entry) { return static_cast<uint32_t>(entry.thread->id); }

// Main threads are found through their processes, since a thread takes that id in exec.
constinit HashTable<Thread::IdEntry, IdOf> other_threads;
// Those of all processes.
constinit size_t live_threads = 1;

// Null if it has exited. It is the oldest thread, and so the first.
Thread* FindMainThread(Process& process) {
  Thread* const first = process.threads.front();
  return first != nullptr && first->id == process.id ? first : nullptr;
}

Thread* FindOtherThread(int id) {
  for (const Thread::IdEntry& entry : other_threads.BucketOf(static_cast<uint32_t>(id))) {
    if (entry.thread->id == id) return entry.thread;
  }
  return nullptr;
}

bool IsIdInUse(int id) {
  for (Process* const process : Processes()) {
    if (process->id == id || process->group == id || process->session == id) return true;
  }
  return FindThread(id) != nullptr;
}

void CopySettings(Thread& to, const Thread& from) {
  if (from.named) SetThreadName(to, from.name);
  to.policy = from.policy;
  to.excluded_processors = from.excluded_processors;
  to.niceness = from.niceness;
  to.signals.mask = from.signals.mask;
}

void KeepZombie(Thread& thread) { thread.process.zombie_thread = MakeRef<ZombieThread>(thread); }

}  // namespace

// AddThread sets it, so that a program without threads links no zombies. With internal linkage, the
// compiler would call its only value directly.
constinit decltype(&KeepZombie) keep_zombie = nullptr;

List<Thread, Thread>& Threads() { return CurrentProcess().threads; }

int ThreadCount() { return CurrentProcess().thread_count; }

Thread* FindOwnThread(int id) {
  if (id == 0) return &CurrentThread();
  Process& process = CurrentProcess();
  Thread* const thread = id == process.id ? FindMainThread(process) : FindOtherThread(id);
  return thread != nullptr && &thread->process == &process ? thread : nullptr;
}

Thread* FindThread(int id) {
  if (id == 0) return &CurrentThread();
  if (Thread* const thread = FindOtherThread(id)) return thread;
  Process* const process = FindProcess(id);
  return process != nullptr ? FindMainThread(*process) : nullptr;
}

ZombieThread::ZombieThread(const Thread& original) : thread(original.process, task, original.id) {
  task.cpu_time = CpuTime(original.task);
  CopySettings(thread, original);
  thread.resets_on_fork = original.resets_on_fork;
  thread.death_signal = original.death_signal;
  thread.started = original.started;
}

Thread& MainThreadOf(Process& process) {
  // NOLINTNEXTLINE(clang-analyzer-core.uninitialized.UndefReturn): it is running or a zombie.
  return process.zombie_thread ? process.zombie_thread->thread : *FindMainThread(process);
}

Thread* FindThreadOrZombie(int id) {
  Process* const process = id != 0 ? FindProcess(id) : nullptr;
  return process != nullptr ? &MainThreadOf(*process) : FindThread(id);
}

int CountThreadsAndZombie(const Process& process) {
  return process.thread_count + (process.zombie_thread ? 1 : 0);
}

int LastThreadId() { return last_id; }

int NewThreadId() {
  static constinit bool wrapped = false;
  do {
    if (++last_id == kIdLimit) {
      last_id = kFirstProcessId + 1;
      wrapped = true;
    }
  } while (wrapped && IsIdInUse(last_id));
  return last_id;
}

void Become(Thread& thread) {
  current_task = &thread.task;
  current_thread = &thread;
  current_process = &thread.process;
}

std::string_view ThreadName(const Thread& thread) {
  if (thread.named) return thread.name;
  return ProgramName(*thread.process.arguments).substr(0, Thread::kNameSize - 1);
}

void SetThreadName(Thread& thread, std::string_view name) {
  const size_t size = std::min(name.size(), Thread::kNameSize - 1);
  std::copy_n(name.begin(), size, thread.name);
  thread.name[size] = '\0';
  thread.named = true;
}

void AddThread(Thread& thread) {
  CopySettings(thread, CurrentThread());
  thread.started = host::Now();
  keep_zombie = KeepZombie;
  thread.process.threads.PushBack(thread);
  ++thread.process.thread_count;
  ReserveFutexWaiters(++live_threads);
  if (thread.id == thread.process.id) return;
  other_threads.Reserve(live_threads);
  thread.id_entry.thread = &thread;
  other_threads.Add(thread.id_entry);
}

void RetireThread() {
  Thread& thread = CurrentThread();
  if (thread.id == thread.process.id) keep_zombie(thread);
  --thread.process.thread_count;
  --live_threads;
  thread.Unlink();
  thread.id_entry.Unlink();
  SetSignalMask(thread, ~SignalSet{0});
  thread.signals.queue.Discard(~SignalSet{0});
  ReleaseRobustFutexes(thread);
  if (User<uint32_t>(thread.exit_word).Write(0) == 0) WakeFutex(thread.exit_word, 1);
}

SYSTEM_CALL(gettid, ()) { return CurrentThread().id; }

DIRECT_CALL(keep_whole_stack, ()) {
  KeepWholeStack();
  return 0;
}

SYSTEM_CALL(set_tid_address, (UserAddress word)) {
  CurrentThread().exit_word = word;
  return CurrentThread().id;
}

// Gives the calling thread's thread_local variables their initial values, except those of a linked
// kernel.
SYSTEM_CALL(reset_tls, (UserAddress block, UserAddress image, size_t size)) {
  Thread& thread = CurrentThread();
  const Buffer initial(size);
  if (!initial) return -ENOMEM;
  RETURN_IF_ERROR(CopyIn(initial.data(), image, size));
  const long result = CopyOut(block, initial.data(), size);
  Become(thread);
  return result;
}

// For pthread_setname_np and pthread_getname_np, which would otherwise link the file system.
SYSTEM_CALL(set_thread_name, (int id, UserAddress address)) {
  Thread* const thread = FindOwnThread(id);
  if (thread == nullptr) return -ESRCH;
  String name;
  const long error = CopyStringIn(name, address, Thread::kNameSize);
  if (error < 0) return error == -ENAMETOOLONG ? -ERANGE : error;
  SetThreadName(*thread, name);
  return 0;
}

SYSTEM_CALL(get_thread_name, (int id, UserAddress address)) {
  const Thread* const thread = FindOwnThread(id);
  if (thread == nullptr) return -ESRCH;
  const std::string_view name = ThreadName(*thread);
  RETURN_IF_ERROR(ZeroUser(address, Thread::kNameSize));
  return CopyOut(address, name.data(), name.size());
}

}  // namespace kernel
