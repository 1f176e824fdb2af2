#include "signal/outside.h"

#include "host/outside.h"
#include "signal/pending.h"
#include "system_call.h"

namespace kernel {
namespace {

constinit bool claims_blocked = false;
constinit SignalSet blocked = 0;

void Receive(host::OutsideEvent event) {
  // As on Linux, a sender in an outer PID namespace has the id 0.
  if (event.kind() < 32) SendSignal(nullptr, {.number = event.kind(), .code = SI_USER});
}

// When all threads are blocked and one of them waits for a lock, that is a deadlock even if a
// handler could still run.
bool ExpectsSignal() {
  if (CurrentThread().linked() && !current_task->blocked) return false;
  const bool has_handler = (Signals().handled & kUsualOutsideSignals) != 0;
  bool is_awaited = false;
  bool is_stuck = false;
  for (const Thread& thread : Threads()) {
    if (!thread.task.blocked) return false;
    is_stuck |= WaitKindOf(thread.task) == WaitKind::kLock;
    is_awaited |= (thread.signals.awaited & kUsualOutsideSignals) != 0;
  }
  const bool has_signalfd = !Signals().arrivals.empty();
  return !is_stuck && (has_handler || is_awaited || has_signalfd);
}

constexpr host::OutsideListener kListener = {Receive, ExpectsSignal};

void AfterCall() {
  // The claims must not change with every switch between threads whose masks differ.
  if (claims_blocked) blocked = CurrentThread().signals.mask | (ThreadCount() > 1 ? blocked : 0);
  const SignalSet claims = Signals().handled | (Signals().ignored & ~kIgnoredByDefault) | blocked;
  host::ClaimOutside(claims & host::kAllOutsideSignals, kListener);
  host::PollOutside();
}

}  // namespace

void AcceptOutsideSignals() { call_hooks.poll_outside = AfterCall; }

void AcceptBlockedOutsideSignals() {
  claims_blocked = true;
  AcceptOutsideSignals();
}

}  // namespace kernel
