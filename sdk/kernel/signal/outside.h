// Signals from outside the node, such as the SIGTERM of `node.kill`. The kernel claims the signals
// that the program handles, ignores or waits for; any other makes the host end the node.

#ifndef BACKTAB_KERNEL_SIGNAL_OUTSIDE_H_
#define BACKTAB_KERNEL_SIGNAL_OUTSIDE_H_

#include <csignal>
#include <cstdint>
#include <string_view>

#include "signal/queue.h"
#include "wait/scheduler.h"

namespace kernel {

// A program that handles one of these may be waiting for it when nothing else could wake it.
inline constexpr SignalSet kUsualOutsideSignals =
    SetOf(SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGUSR1, SIGUSR2);

// What a blocked task waits for: a lock, other threads, another kind of futex, or anything else.
enum class WaitKind : uint8_t { kLock, kThread, kFutex, kOther };

inline WaitKind WaitKindOf(const Task& task) {
  const std::string_view purpose = task.purpose;
  if (purpose == "a mutex" || purpose == "a read-write lock") return WaitKind::kLock;
  if (purpose == "another thread to end" || purpose == "a barrier") return WaitKind::kThread;
  const bool is_futex =
      purpose == "a condition variable" || purpose == "a semaphore" || purpose == "a futex";
  return is_futex ? WaitKind::kFutex : WaitKind::kOther;
}

// Called when the program changes the action of a signal.
void AcceptOutsideSignals();

// The same for a program that contains sigwait, sigsuspend or signalfd, from a constructor: a
// signal that it has blocked must stay pending until it gets to that call.
void AcceptBlockedOutsideSignals();

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SIGNAL_OUTSIDE_H_
