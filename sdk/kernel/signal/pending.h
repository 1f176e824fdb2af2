// Signals from their sending until a thread takes them: masks, the choice of a thread, and default
// actions. Handlers are in handlers.cc, which only programs that install one link.
//
// A thread's Task::interrupted is set only while it has a handler to run or must end, so that no
// call fails with EINTR without one.

#ifndef BACKTAB_KERNEL_SIGNAL_PENDING_H_
#define BACKTAB_KERNEL_SIGNAL_PENDING_H_

#include <csignal>
#include <cstddef>

#include "base/user_memory.h"
#include "signal/queue.h"
#include "thread/thread.h"
#include "wait/wait_queue.h"

namespace kernel {

inline constexpr SignalSet kUnblockable = SetOf(SIGKILL, SIGSTOP);

inline constexpr SignalSet kIgnoredByDefault = SetOf(SIGCHLD, SIGURG, SIGWINCH, SIGCONT);
inline constexpr SignalSet kStopSignals = SetOf(SIGSTOP, SIGTSTP, SIGTTIN, SIGTTOU);
inline constexpr SignalSet kDumpsCore =
    SetOf(SIGQUIT, SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE, SIGSEGV, SIGXCPU, SIGXFSZ, SIGSYS);

// musl's struct k_sigaction.
struct SignalAction {
  static constexpr UserAddress kDefault = 0;
  static constexpr UserAddress kIgnore = 1;

  UserAddress handler;
  unsigned long flags;
  UserAddress restorer;
  uint32_t mask[2];
};

struct ProcessSignals {
  // A signal that is in neither set stops or ends the process.
  SignalSet handled = 0;
  SignalSet ignored = kIgnoredByDefault;
  // The signals that were sent to the process as a whole.
  SignalQueue queue;
  // The id of the thread that last accepted one of them in place of the main thread, or 0.
  int last_target = 0;
  // The ids of the threads that may be interrupted for these signals alone.
  Vector<int> interrupted_threads;
  // Signal n has entry n - 1. Empty while all actions are the default.
  Vector<SignalAction> actions;
  // Notified whenever a signal is added to the queue of the process or of one of its threads.
  WaitQueue arrivals;
};

// Notified whenever a signal is added to any queue of any process.
extern constinit WaitQueue signal_arrivals;

// Sends SIGABRT to the calling thread if it has a handler. It is set with the first handler, so
// that `abort` alone does not link the sending of signals.
using AbortRaiser = void (*)();
inline constinit AbortRaiser raise_abort = nullptr;

// The calling process's.
ProcessSignals& Signals();

// Sends a signal to a thread of the calling process, or with null to that process. Use ActingAs for
// another one.
void SendSignal(Thread* target, const SignalInfo& info);

// The same for an entry that has an owner and is in no queue. Returns the queue that it was added
// to, or null if the signal is ignored.
SignalQueue* SendSignal(Thread* target, QueuedSignal& entry);

// What the process says of a signal that it sends itself.
SignalInfo OwnSignal(int number, int code);

// The pending signals of the thread and of the process.
SignalSet PendingSignals(const Thread& thread);

// Removes the next of these that is in the set. Returns false if there is none.
bool TakeSignal(Thread& thread, SignalSet set, SignalInfo& info);

// Finds threads for those of the process's pending signals that are in the set.
void RetargetSignals(SignalSet set);

void SetSignalMask(Thread& thread, SignalSet mask);

// Undoes SetMaskForCall, if it was called.
void RestoreSignalMask(Thread& thread);

// Clears Task::interrupted if the thread has no handler to run.
void UpdateInterruption(Thread& thread);

// Returns 0, -EFAULT or -EINVAL.
long ReadSignalSet(User<SignalSet> address, size_t size, SignalSet& set);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SIGNAL_PENDING_H_
