// Creating threads in a linked kernel, where each runs the kernel on its own stack in the program.

#include <algorithm>

#include "base/heap.h"
#include "host/threads.h"
#include "process/exit.h"
#include "process/process.h"
#include "system_call.h"
#include "thread/interface.h"
#include "thread/reports.h"
#include "wait/threading.h"

namespace kernel {
namespace {

struct ClonedThread : host::ThreadStart, Allocated {
  ClonedThread(const CloneArguments& arguments, int id);

  Task task;
  Thread thread;
  void (*function)(void* argument);
  void* argument;
};

// The thread's stack may be reused as soon as it has retired, so nothing after that lets another
// thread run.
void Run(host::ThreadStart* start) {
  auto* const self = static_cast<ClonedThread*>(start);
  Become(self->thread);
  self->function(self->argument);
  EnterKernel();
  if (ThreadCount() == 1) ExitProcess(0);
  RetireThread();
  LeaveTask();
  delete self;
}

ClonedThread::ClonedThread(const CloneArguments& arguments, int id)
    : ThreadStart{reinterpret_cast<void*>(arguments.stack_top),
                  reinterpret_cast<void*>(arguments.thread_pointer), Run},
      thread(CurrentProcess(), task, id),
      function(arguments.function),
      argument(arguments.argument) {
  thread.exit_word = arguments.exit_word;
}

}  // namespace

SYSTEM_CALL(clone_thread, (User<CloneArguments> address)) {
  LinkThreadReports();
  CloneArguments arguments{};
  RETURN_IF_ERROR(address.Read(arguments));
  const uint64_t most = std::min<uint64_t>(kMostThreads, SoftLimit(RLIMIT_NPROC));
  if (static_cast<uint64_t>(ThreadCount()) >= most) return -EAGAIN;
  const int id = NewThreadId();
  RETURN_IF_ERROR(User<int>(arguments.id_word).Write(id));

  StartThreading();
  auto* const created = new ClonedThread(arguments, id);
  AddThread(created->thread);
  StartTask(created->task, *created);
  return id;
}

}  // namespace kernel
