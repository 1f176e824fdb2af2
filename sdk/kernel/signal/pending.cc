#include "signal/pending.h"

#include <algorithm>

#include "process/placement.h"
#include "process/process.h"
#include "signal/send.h"
#include "system_call.h"
#include "thread/short_path.h"
#include "wait/scheduler.h"

namespace kernel {
namespace {

// Clears Task::interrupted if the thread has no handler to run. Returns whether only the process's
// signals keep it set.
bool DependsOnProcess(Thread& thread) {
  if ((PendingSignals(thread) & ~thread.signals.mask) == 0) {
    thread.task.interrupted = thread.task.killed;
    return false;
  }
  return thread.task.interrupted && (thread.signals.queue.pending() & ~thread.signals.mask) == 0;
}

// Has the thread act on a pending signal. Returns false if it neither accepts nor awaits it.
bool Offer(Thread& thread, int number) {
  const SignalSet signal = SetOf(number);
  const bool blocked = (thread.signals.mask & signal) != 0;
  const bool awaited = (thread.signals.awaited & signal) != 0;
  if (blocked && !awaited) return false;
  // A blocked signal waits for its thread; a fatal one acts even if it is awaited.
  const bool is_default = ((Signals().handled | Signals().ignored) & signal) == 0;
  if (is_default ? !blocked : !awaited && (Signals().ignored & signal) != 0) {
    thread.signals.queue.Discard(signal);
    Signals().queue.Discard(signal);
    if (is_default) TakeDefaultAction(number);
    return true;
  }
  if (!awaited) {
    thread.task.interrupted = true;
    UpdateInterruption(thread);
  }
  Wake(thread.task);
  return true;
}

// As on Linux, the main thread is asked first, and then the one that accepted the last signal.
void OfferToAny(int number) {
  if (Threads().empty() || Offer(*Threads().front(), number)) return;
  int& last_target = Signals().last_target;
  Thread* const last = last_target != 0 ? FindOwnThread(last_target) : nullptr;
  if (last != nullptr && Offer(*last, number)) return;
  for (Thread& thread : Threads()) {
    if (!Offer(thread, number)) continue;
    last_target = thread.id;
    return;
  }
}

// Null if the signal is to be dropped. A blocked one is kept, since its action may yet change.
SignalQueue* QueueFor(Thread* target, int number) {
  if (Threads().empty()) return nullptr;
  NoteSignal(number);
  const ThreadSignals& first = (target != nullptr ? *target : *Threads().front()).signals;
  if ((Signals().ignored & ~first.mask & SetOf(number)) != 0) return nullptr;
  return target != nullptr ? &target->signals.queue : &Signals().queue;
}

void Announce(Thread* target, int number) {
  if (target != nullptr) {
    Offer(*target, number);
  } else {
    OfferToAny(number);
  }
  Signals().arrivals.Notify();
  signal_arrivals.Notify();
}

// The mask of a call such as ppoll lets signals through only if they have interrupted it.
void RestoreMaskAfterCall(long result) {
  const bool interrupted = current_task->interrupted && (result == kRestart || result == -EINTR);
  if (!interrupted) RestoreSignalMask(CurrentThread());
}

long ChangeMask(int how, User<SignalSet> change, User<SignalSet> old, size_t size) {
  if (size != sizeof(SignalSet)) return -EINVAL;
  Thread& thread = CurrentThread();
  const SignalSet before = thread.signals.mask;
  if (change) {
    SignalSet set = 0;
    RETURN_IF_ERROR(change.Read(set));
    if (how == SIG_BLOCK) {
      set |= before;
    } else if (how == SIG_UNBLOCK) {
      set = before & ~set;
    } else if (how != SIG_SETMASK) {
      return -EINVAL;
    }
    SetSignalMask(thread, set);
  }
  return old ? old.Write(before) : 0;
}

}  // namespace

constinit WaitQueue signal_arrivals;

ProcessSignals& Signals() { return CurrentProcess().signals; }

void SendSignal(Thread* target, const SignalInfo& info) {
  SignalQueue* const queue = QueueFor(target, info.number);
  if (queue != nullptr && queue->Add(info)) Announce(target, info.number);
}

SignalQueue* SendSignal(Thread* target, QueuedSignal& entry) {
  SignalQueue* const queue = QueueFor(target, entry.info.number);
  if (queue == nullptr) return nullptr;
  queue->Add(entry);
  Announce(target, entry.info.number);
  return queue;
}

SignalInfo OwnSignal(int number, int code) {
  return {.number = number, .code = code, .sender = ProcessId(), .user = kUserId};
}

void RaiseSignal(int number) { SendSignal(&CurrentThread(), OwnSignal(number, SI_USER)); }

SignalSet PendingSignals(const Thread& thread) {
  return thread.signals.queue.pending() | Signals().queue.pending();
}

bool TakeSignal(Thread& thread, SignalSet set, SignalInfo& info) {
  if (thread.signals.queue.Take(set, info)) {
    UpdateInterruption(thread);
    return true;
  }
  if (!Signals().queue.Take(set, info)) return false;
  // The signal may have been offered to another thread.
  std::erase_if(Signals().interrupted_threads, [](int id) {
    Thread* const other = FindOwnThread(id);
    return other == nullptr || !DependsOnProcess(*other);
  });
  return true;
}

void RetargetSignals(SignalSet set) {
  for (set &= Signals().queue.pending(); set != 0; set &= set - 1) OfferToAny(LowestSignal(set));
}

void SetSignalMask(Thread& thread, SignalSet mask) {
  mask &= ~kUnblockable;
  const SignalSet changed = (thread.signals.mask ^ mask) & PendingSignals(thread);
  thread.signals.mask = mask;
  if (changed == 0) return;
  UpdateInterruption(thread);
  RetargetSignals(changed & mask);
  for (SignalSet set = changed & ~mask; set != 0; set &= set - 1) Offer(thread, LowestSignal(set));
}

long SetMaskForCall(User<uint64_t> mask, size_t size) {
  if (!mask) return 0;
  SignalSet set = 0;
  RETURN_IF_ERROR(ReadSignalSet(mask, size, set));
  call_hooks.after_call = RestoreMaskAfterCall;
  Thread& thread = CurrentThread();
  thread.signals.saved_mask = thread.signals.mask;
  thread.task.needs_attention = true;
  SetSignalMask(thread, set);
  return 0;
}

void RestoreSignalMask(Thread& thread) {
  if (std::exchange(thread.task.needs_attention, false)) {
    SetSignalMask(thread, thread.signals.saved_mask);
  }
}

void UpdateInterruption(Thread& thread) {
  Vector<int>& ids = Signals().interrupted_threads;
  if (DependsOnProcess(thread) && std::ranges::count(ids, thread.id) == 0) ids.push_back(thread.id);
}

long ReadSignalSet(User<SignalSet> address, size_t size, SignalSet& set) {
  if (size != sizeof set) return -EINVAL;
  RETURN_IF_ERROR(address.Read(set));
  set &= ~kUnblockable;
  return 0;
}

// musl makes this call four times in the life of each thread.
extern "C" long __kernel_rt_sigprocmask(long how, long change, long old, long size, long, long) {
  if (CanTakeShortPath() && PendingSignals(CurrentThread()) == 0) {
    if (is_traced)
      return RunTraced(Handle<ChangeMask>, "rt_sigprocmask", how, change, old, size, 0, 0);
    const long arguments[] = {how, change, old, size};
    return Handle<ChangeMask>(arguments);
  }
  return Dispatch(how, change, old, size, 0, 0, Handle<ChangeMask>, "rt_sigprocmask");
}

SYSTEM_CALL(rt_sigpending, (UserAddress address, size_t size)) {
  if (size > sizeof(SignalSet)) return -EINVAL;
  const SignalSet set = PendingSignals(CurrentThread()) & CurrentThread().signals.mask;
  return CopyOut(address, &set, size);
}

}  // namespace kernel
