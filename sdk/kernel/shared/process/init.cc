#include "shared/process/init.h"

#include <algorithm>

#include "base/check.h"
#include "host/clock.h"
#include "host/instances.h"
#include "host/process.h"
#include "process/placement.h"
#include "process/start.h"
#include "shared/process/ending.h"
#include "shared/process/exec.h"
#include "shared/process/images.h"
#include "shared/process/program_thread.h"
#include "shared/tty/outside.h"
#include "thread/reports.h"
#include "wait/threading.h"

namespace kernel {
namespace {

// A daemon's parent exits before the daemon has run. The daemon has this long to leave the session,
// and longer while it has not begun to wait for something.
constexpr Nanoseconds kTimeToDetach = 100 * kMillisecond;
constexpr Nanoseconds kLongestTimeToDetach = 2 * kSecond;

// Of the child that ended last, as a shell reports it.
constinit int last_status = 0;
// Negative while the first process lives.
constinit int first_status = -1;
constinit bool first_has_trapped = false;

void StartFirstProcess() {
  auto* const process = new SharedProcess;
  ProgramThread* const thread = ProgramThread::Create(*process, process->id);
  Ref<AddressSpace> memory = AddressSpace::Create(FirstImage());
  if (thread == nullptr || !memory) {
    Panic("the browser has no memory for the program; close other tabs or nodes");
  }
  const ProgramEntry entry = InstallMemory(*process, std::move(memory));
  AddProcess(*process);
  {
    const ActingAs first(*process);
    PrepareFirstProcess();
    StartTerminals();
  }
  thread->Start(entry, process->first_stack, false);
}

void WaitForChildren(Nanoseconds deadline = kNever) {
  Block(deadline, "the processes to end", Interruptible::kNo);
}

bool HasOtherSession() {
  return std::ranges::any_of(Processes(), [](const Process* process) {
    return process->session != kFirstProcessId &&
           Shared(*process).state < SharedProcess::State::kEnding;
  });
}

bool IsAnyThreadAwake() {
  for (Process* const process : Processes()) {
    for (const Thread& thread : process->threads) {
      if (!thread.task.blocked) return true;
    }
  }
  return false;
}

// Whether the first process, which has succeeded, goes on in a process outside of its session.
bool HasBecomeDaemon() {
  const Nanoseconds start = host::Now();
  while (!Processes().empty() && !HasOtherSession()) {
    const Nanoseconds time = IsAnyThreadAwake() ? kLongestTimeToDetach : kTimeToDetach;
    if (host::Now() - start >= time) return false;
    WaitForChildren(host::Now() + 10 * kMillisecond);
  }
  return !Processes().empty();
}

// Ending them as usual writes their mappings back.
void EndAllProcesses() {
  while (!Processes().empty()) {
    for (Process* const process : Processes()) {
      const ActingAs victim(*process);
      EndProcess({CLD_KILLED, SIGKILL});
    }
    WaitForChildren();
  }
}

[[noreturn]] void RunInit() {
  LinkThreadReports();
  StartScheduler();
  StartThreading();
  StartFirstProcess();
  while (first_status < 0) WaitForChildren();
  int status = first_status;
  if (status == 0 && HasBecomeDaemon()) {
    while (!Processes().empty()) WaitForChildren();
    status = last_status;
  }
  EndAllProcesses();
  if (first_has_trapped) host::EndWithKeptTrap();
  host::Exit(status);
}

}  // namespace

void NoteEndOfChild(const SharedProcess& process) {
  last_status = process.event.status + (process.event.code == CLD_EXITED ? 0 : 128);
  if (process.id == kFirstProcessId) {
    first_status = last_status;
    if (process.event.code != CLD_EXITED) host::NoteFatalSignal(process.event.status);
  }
  Wake(main_task);
}

void NoteTrapOfFirstProcess() { first_has_trapped = true; }

// Init has prepared the first process, and exec the others.
void BeginProgram() {}

extern "C" __attribute__((export_name("wasi:cli/run@0.2.0#run"))) int backtab_run_init() {
  RunInit();
}

}  // namespace kernel
