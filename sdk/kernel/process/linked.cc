// The one process of a kernel that is linked into its program.

#include <sys/wait.h>

#include "host/clock.h"
#include "host/process.h"
#include "process/exit.h"
#include "process/placement.h"
#include "process/process.h"
#include "process/start.h"
#include "process/wait_options.h"
#include "system_call.h"

namespace kernel {
namespace {

constexpr Process* kProcesses[] = {&first_process};

}  // namespace

std::span<Process* const> Processes() { return kProcesses; }

Process* FindProcess(int id) {
  return id == 0 || id == first_process.id ? &first_process : nullptr;
}

Vector<Process*> ProcessesInGroup(int group) {
  return Vector<Process*>(group == first_process.group ? 1 : 0, &first_process);
}

void SetGroup(Process& process, int group) { process.group = group; }

void BeginProgram() {
  StartScheduler();
  // All time before the start counts as idle.
  first_process.thread.started = IdleTime();
  first_process.main_stack = {host::MainStackBegin(), host::MainStackSize()};
  PrepareFirstProcess();
}

UserAddress UserStackPointer() { return reinterpret_cast<UserAddress>(__builtin_frame_address(0)); }

void KeepWholeStack() {}

void NoteSignal(int) {}

void TakeDefaultAction(int number) {
  // Nothing could continue the process.
  if ((kStopSignals & SetOf(number)) != 0) return;
  host::NoteFatalSignal(number);
  if ((kDumpsCore & SetOf(number)) != 0) {
    RunExitHooks();
    // The host prints the stack.
    __builtin_trap();
  }
  // As a shell reports it.
  ExitProcess(128 + number);
}

void PrepareTrap(int number) {
  host::NoteFatalSignal(number);
  RunExitHooks();
}

Nanoseconds ProcessCpuTime() { return host::Now() - IdleTime(); }

char StateOf(const Process&) { return 0; }

// Linux refuses both calls to the leader of a session. Daemons expect them to work, and the result
// that they ask for holds already.
long CheckGroupChange(const Process& process, int group) {
  return group == 0 || group == process.id ? 0 : -EPERM;
}

void ExitProcess(int status) {
  RunExitHooks();
  host::Exit(status & 0xff);
}

SYSTEM_CALL(exit_group, (int status)) { ExitProcess(status); }

// Threads of pthread_create end by returning instead, which frees the host's stack, too.
SYSTEM_CALL(exit, (int status)) {
  if (ThreadCount() == 1) ExitProcess(status);
  RetireThread();
  for (;;) Block(kNever, "the other threads to end", Interruptible::kNo);
}

SYSTEM_CALL(waitid, (int kind, int id, UserAddress, unsigned options)) {
  return AreValidWaitArguments(kind, id, options) ? -ECHILD : -EINVAL;
}

}  // namespace kernel
