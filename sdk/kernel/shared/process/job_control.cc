// The default actions of signals in a shared kernel: stopping, continuing and ending a process.

#include "process/placement.h"
#include "shared/process/ending.h"
#include "shared/process/shared_process.h"

namespace kernel {
namespace {

using State = SharedProcess::State;

void Discard(SharedProcess& process, SignalSet set) {
  process.signals.queue.Discard(set);
  for (Thread& thread : process.threads) {
    thread.signals.queue.Discard(set);
    UpdateInterruption(thread);
  }
}

void SetStopped(SharedProcess& process, bool stopped, int number) {
  process.state = stopped ? State::kStopped : State::kRunning;
  process.event = {stopped ? CLD_STOPPED : CLD_CONTINUED, number};
  for (Thread& thread : process.threads) {
    thread.task.stopped = stopped && !thread.task.killed;
    if (!stopped) Wake(thread.task);
  }
  NotifyParent(process);
}

void Stop(SharedProcess& process, int number) {
  // No shell could continue these after a signal from the terminal.
  const bool is_unattended = process.id == kFirstProcessId || IsOrphanedGroup(process.group);
  if (process.state != State::kRunning || (number != SIGSTOP && is_unattended)) return;
  SetStopped(process, true, number);
}

}  // namespace

void NoteSignal(int number) {
  SharedProcess& process = Self();
  if ((kStopSignals & SetOf(number)) != 0) Discard(process, SetOf(SIGCONT));
  if (number != SIGCONT) return;
  Discard(process, kStopSignals);
  if (process.state != State::kStopped) return;
  SetStopped(process, false, SIGCONT);
  if (process.deferred_signal != 0) EndProcess({CLD_KILLED, process.deferred_signal});
}

void TakeDefaultAction(int number) {
  SharedProcess& process = Self();
  if ((kStopSignals & SetOf(number)) != 0) {
    Stop(process, number);
  } else if (process.state != State::kStopped || number == SIGKILL) {
    EndProcess({CLD_KILLED, number});
  } else if (process.deferred_signal == 0) {
    process.deferred_signal = number;
  }
}

}  // namespace kernel
