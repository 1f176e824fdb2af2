#include "shared/process/ending.h"

#include <algorithm>

#include "fs/locks.h"
#include "process/cpu_limit.h"
#include "process/exit.h"
#include "shared/process/init.h"
#include "shared/process/wait.h"
#include "shared/tty/sessions.h"
#include "signal/send.h"
#include "signal/signal_timer.h"
#include "system_call.h"

namespace kernel {
namespace {

using State = SharedProcess::State;

SignalAction ChildAction(const SharedProcess& parent) {
  const Vector<SignalAction>& actions = parent.signals.actions;
  return actions.empty() ? SignalAction{} : actions[SIGCHLD - 1];
}

// Nothing could continue the stopped processes of a group that has become an orphan.
void HangUpIfOrphaned(int group) {
  const auto is_stopped = [](const Process* member) {
    return Shared(*member).state == State::kStopped;
  };
  if (!IsOrphanedGroup(group) || std::ranges::none_of(ProcessesInGroup(group), is_stopped)) return;
  SignalGroup(group, {.number = SIGHUP, .code = SI_KERNEL});
  SignalGroup(group, {.number = SIGCONT, .code = SI_KERNEL});
}

// Whether the child keeps its group from being an orphan.
bool TiesGroup(const SharedProcess& parent, const SharedProcess& child) {
  return parent.group != child.group && parent.session == child.session;
}

// Deletes the zombie unless its parent may wait for it.
void AnnounceEnd(SharedProcess& zombie) {
  if (zombie.parent == nullptr) {
    NoteEndOfChild(zombie);
    return DeleteProcess(zombie);
  }
  NotifyParent(zombie);
  const SignalAction action = ChildAction(*zombie.parent);
  if (zombie.exit_signal == SIGCHLD &&
      (action.handler == SignalAction::kIgnore || (action.flags & SA_NOCLDWAIT) != 0)) {
    DeleteProcess(zombie);
  }
}

// Each of the child's threads may have asked for a signal to its process.
void SendDeathSignals(SharedProcess& child) {
  const auto send = [&](const Thread& thread) {
    if (thread.death_signal == 0) return;
    const SignalInfo info = OwnSignal(thread.death_signal, SI_USER);
    const ActingAs receiver(child);
    SendSignal(nullptr, info);
  };
  if (child.zombie_thread) send(child.zombie_thread->thread);
  for (const Thread& thread : child.threads) send(thread);
}

// Another thread adopts the children of the calling one, which has retired.
void PassChildrenOn(SharedProcess& process) {
  for (SharedProcess& child : process.children) {
    if (child.parent_thread != &CurrentThread()) continue;
    child.parent_thread = &HeirThread(process);
    // The children of an ending process get one signal, when they have their new parent.
    if (process.state != State::kEnding) SendDeathSignals(child);
  }
}

void GiveUpChildren(SharedProcess& process) {
  SharedProcess* reaper = process.parent;
  while (reaper != nullptr && !reaper->settings.subreaper) reaper = reaper->parent;
  while (SharedProcess* const child = process.children.front()) {
    SetParent(*child, reaper);
    child->exit_signal = SIGCHLD;
    SendDeathSignals(*child);
    if (TiesGroup(process, *child)) HangUpIfOrphaned(child->group);
    if (child->state == State::kZombie) AnnounceEnd(*child);
  }
}

// These steps may block, and need the process's memory and a thread.
void ReleaseResources(SharedProcess& process) {
  Thread& thread = CurrentThread();
  const SignalSet mask = thread.signals.mask;
  SetSignalMask(thread, ~SignalSet{0});
  thread.task.killed = thread.task.interrupted = false;
  for (SignalTimer*& timer : process.interval_timers) delete std::exchange(timer, nullptr);
  DeletePosixTimers(process);
  delete std::exchange(process.cpu_limit_timer, nullptr);
  RunExitHooks();
  // In Linux's order, which inotify shows.
  for (int descriptor = process.descriptors.size() - 1; descriptor >= 0; --descriptor) {
    process.descriptors.Close(descriptor);
  }
  ReleaseAllProcessLocks();
  process.working_directory = nullptr;
  process.executable = nullptr;
  // The zombie shows the program's mask.
  thread.signals.mask = mask;
}

void BecomeZombie(SharedProcess& process) {
  process.first_stack = nullptr;
  process.memory = nullptr;
  process.signals.queue.Discard(~SignalSet{0});
  ReleaseVforkParent(process);
  process.state = State::kZombie;
  LeaveTerminal(process);
  GiveUpChildren(process);
  if (process.parent != nullptr && TiesGroup(*process.parent, process)) {
    HangUpIfOrphaned(process.group);
  }
  AnnounceEnd(process);
}

}  // namespace

void KillThread(Thread& thread) {
  thread.task.killed = thread.task.interrupted = true;
  thread.task.stopped = false;
  Wake(thread.task);
}

void EndProcess(ChildEvent how) {
  SharedProcess& process = Self();
  if (process.state >= State::kEnding) return;
  process.state = State::kEnding;
  process.event = how;
  for (Thread& thread : process.threads) KillThread(thread);
}

void EndThread() {
  SharedProcess& process = Self();
  const bool is_last = process.thread_count == 1;
  if (is_last) {
    EndProcess({CLD_EXITED, 0});
    ReleaseResources(process);
  }
  process.ended_threads_cpu_time += CpuTime(*current_task);
  RetireThread();
  if (is_last) {
    BecomeZombie(process);
  } else {
    PassChildrenOn(process);
    process.changes.Notify(kThreadEnded);
  }
}

void DeletePosixTimers(Process& process) {
  for (SignalTimer* const timer : process.posix_timers.slots()) delete timer;
  process.posix_timers = {};
}

void NotifyParent(SharedProcess& process) {
  if (process.parent == nullptr) return;
  process.changes.Notify(kHasEvent);
  process.parent->changes.Notify(kChildHasEvent);
  const SignalAction action = ChildAction(*process.parent);
  const bool has_ended = process.state == State::kZombie;
  SignalInfo info = DescribeEvent(process);
  if (has_ended) info.number = process.exit_signal;
  const bool is_declined =
      action.handler == SignalAction::kIgnore || (!has_ended && (action.flags & SA_NOCLDSTOP) != 0);
  if (!IsSignal(info.number) || (info.number == SIGCHLD && is_declined)) return;
  const ActingAs receiver(*process.parent);
  SendSignal(nullptr, info);
}

SYSTEM_CALL(exit_group, (int status)) {
  EndProcess({CLD_EXITED, status & 0xff});
  return 0;
}

SYSTEM_CALL(exit, (int status)) {
  if (ThreadCount() == 1) EndProcess({CLD_EXITED, status & 0xff});
  KillThread(CurrentThread());
  return 0;
}

}  // namespace kernel
