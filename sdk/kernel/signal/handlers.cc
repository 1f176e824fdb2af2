// Installing signal handlers, and choosing the next one to run. gate/signals.cc runs it.

#include <csignal>
#include <cstdint>
#include <cstring>

#include "base/user_memory.h"
#include "fd/owner.h"
#include "gate/interface.h"
#include "process/placement.h"
#include "signal/outside.h"
#include "signal/pending.h"
#include "system_call.h"
#include "thread/thread.h"
#include "wait/scheduler.h"

namespace kernel {

LINK_OWNER_SIGNALS();

namespace {

constexpr unsigned long kKnownFlags =
    SA_NOCLDSTOP | SA_NOCLDWAIT | SA_SIGINFO | SA_ONSTACK | SA_RESTART | SA_NODEFER | SA_RESETHAND;

// Linux's stack_t.
struct AlternateStack {
  UserAddress low;
  uint32_t flags;
  size_t size;
};

constexpr uint32_t kAutoDisarm = 1U << 31;
constexpr size_t kSmallestStack = 2048;

SignalAction& ActionOf(int number) {
  Vector<SignalAction>& actions = Signals().actions;
  if (actions.empty()) actions = Vector<SignalAction>(kLastSignal);
  return actions[number - 1];
}

void SetAction(int number, const SignalAction& action) {
  ActionOf(number) = action;
  ProcessSignals& process = Signals();
  const SignalSet signal = SetOf(number);
  process.handled &= ~signal;
  process.ignored &= ~signal;
  if (action.handler == SignalAction::kDefault) {
    process.ignored |= signal & kIgnoredByDefault;
  } else {
    (action.handler == SignalAction::kIgnore ? process.ignored : process.handled) |= signal;
  }
}

bool IsOnAlternateStack(const ThreadSignals& signals) {
  return !signals.disarms_alternate_stack && signals.alternate_stack.Contains(UserStackPointer());
}

AlternateStack DescribeAlternateStack(const ThreadSignals& signals) {
  uint32_t flags = signals.disarms_alternate_stack ? kAutoDisarm : 0;
  if (signals.alternate_stack.size == 0) flags |= SS_DISABLE;
  if (IsOnAlternateStack(signals)) flags |= SS_ONSTACK;
  return {signals.alternate_stack.low, flags, signals.alternate_stack.size};
}

SignalSet ToSet(const uint32_t (&halves)[2]) {
  return static_cast<SignalSet>(Join(halves[0], halves[1]));
}

// Changes the thread's mask and alternate stack for the handler of a signal.
SignalFrame EnterHandler(Thread& thread, int number) {
  ThreadSignals& signals = thread.signals;
  const SignalAction action = ActionOf(number);
  if ((action.flags & SA_RESETHAND) != 0) {
    SignalAction reset = action;
    reset.handler = SignalAction::kDefault;
    SetAction(number, reset);
  }

  SignalFrame frame{};
  frame.handler = static_cast<uint32_t>(action.handler);
  frame.flags = static_cast<uint32_t>(action.flags);
  const bool has_saved_mask = std::exchange(thread.task.needs_attention, false);
  std::memcpy(frame.mask, has_saved_mask ? &signals.saved_mask : &signals.mask, sizeof frame.mask);
  const AlternateStack stack = DescribeAlternateStack(signals);
  std::memcpy(frame.alternate_stack, &stack, sizeof frame.alternate_stack);
  if ((action.flags & SA_ONSTACK) != 0 && (stack.flags & (SS_DISABLE | SS_ONSTACK)) == 0) {
    signals.handler_stack = signals.alternate_stack;
    frame.stack_low = static_cast<uint32_t>(stack.low);
    frame.stack_size = static_cast<uint32_t>(stack.size);
    frame.disarmed_stack = std::exchange(signals.disarms_alternate_stack, false) ? 1 : 0;
    if (frame.disarmed_stack != 0) signals.alternate_stack = {};
  }

  const SignalSet itself = (action.flags & SA_NODEFER) == 0 ? SetOf(number) : 0;
  SetSignalMask(thread, signals.mask | ToSet(action.mask) | itself);
  return frame;
}

bool TakeHandledSignal(Thread& thread, SignalInfo& info) {
  while (TakeSignal(thread, ~thread.signals.mask, info)) {
    if ((Signals().handled & SetOf(info.number)) != 0) return true;
    if ((Signals().ignored & SetOf(info.number)) == 0) TakeDefaultAction(info.number);
  }
  UpdateInterruption(thread);
  return false;
}

void RaiseAbort() {
  if ((Signals().handled & SetOf(SIGABRT)) == 0) return;
  SendSignal(&CurrentThread(), OwnSignal(SIGABRT, SI_TKILL));
}

long ChangeAction(int number, User<SignalAction> change, User<SignalAction> old, size_t size) {
  if (size != sizeof(SignalSet) || !IsSignal(number)) return -EINVAL;
  const SignalAction before = ActionOf(number);
  if (change) {
    const SignalSet signal = SetOf(number);
    if ((signal & kUnblockable) != 0) return -EINVAL;
    SignalAction action{};
    RETURN_IF_ERROR(change.Read(action));
    action.flags &= kKnownFlags;
    action.mask[0] &= ~static_cast<uint32_t>(kUnblockable);
    raise_abort = RaiseAbort;
    AcceptOutsideSignals();
    SetAction(number, action);
    if ((Signals().ignored & signal) != 0) {
      Signals().queue.Discard(signal);
      for (Thread& thread : Threads()) {
        thread.signals.queue.Discard(signal);
        UpdateInterruption(thread);
      }
    }
  }
  return old ? old.Write(before) : 0;
}

}  // namespace

// rt_sigaction, which the gate wraps.
extern "C" long __kernel_set_signal_action(long number, long change, long old, long size, long,
                                           long) {
  constexpr uint32_t kNumber = gate::CallNumber("set_signal_action");
  if (gate::IsOpen()) return gate::Forward(number, change, old, size, 0, 0, kNumber);
  return Dispatch(number, change, old, size, 0, 0, Handle<ChangeAction>, "rt_sigaction");
}

// Whether next_signal may find something.
DIRECT_CALL(has_signal, ()) {
  Thread& thread = CurrentThread();
  if (!thread.task.interrupted && thread.task.needs_attention) {
    EnterKernel();
    RestoreSignalMask(thread);
    LeaveKernel();
  }
  return thread.task.interrupted;
}

// Returns whether there is a handler to run.
DIRECT_CALL(next_signal, (User<SignalFrame> frame, User<SignalInfo> address)) {
  EnterKernel();
  Thread& thread = CurrentThread();
  SignalInfo info;
  const bool found = TakeHandledSignal(thread, info) &&
                     frame.Write(EnterHandler(thread, info.number)) == 0 &&
                     address.Write(info) == 0;
  LeaveKernel();
  return found;
}

DIRECT_CALL(end_signal, (User<SignalFrame> address)) {
  SignalFrame frame{};
  RETURN_IF_ERROR(address.Read(frame));
  EnterKernel();
  Thread& thread = CurrentThread();
  if (frame.stack_size != 0) {
    thread.signals.alternate_stack = {frame.stack_low, frame.stack_size};
    thread.signals.disarms_alternate_stack = frame.disarmed_stack != 0;
  }
  SetSignalMask(thread, ToSet(frame.mask));
  LeaveKernel();
  return 0;
}

// Sends SIGSEGV for a stack overflow, if its handler has another stack to run on.
SYSTEM_CALL(raise_stack_fault, (int32_t address)) {
  Thread& thread = CurrentThread();
  const bool is_handled = (Signals().handled & ~thread.signals.mask & SetOf(SIGSEGV)) != 0;
  if (!is_handled || (ActionOf(SIGSEGV).flags & SA_ONSTACK) == 0 ||
      (DescribeAlternateStack(thread.signals).flags & (SS_DISABLE | SS_ONSTACK)) != 0) {
    return -EFAULT;
  }
  // si_addr is in the place of si_pid.
  SendSignal(&thread, {.number = SIGSEGV, .code = SEGV_MAPERR, .sender = address});
  return 0;
}

SYSTEM_CALL(sigaltstack, (User<AlternateStack> change, User<AlternateStack> old)) {
  ThreadSignals& signals = CurrentThread().signals;
  const AlternateStack before = DescribeAlternateStack(signals);
  if (change) {
    AlternateStack stack{};
    RETURN_IF_ERROR(change.Read(stack));
    if ((before.flags & SS_ONSTACK) != 0) return -EPERM;
    const uint32_t mode = stack.flags & ~kAutoDisarm;
    if (mode != 0 && mode != SS_DISABLE && mode != SS_ONSTACK) return -EINVAL;
    if (mode != SS_DISABLE && stack.size < kSmallestStack) return -ENOMEM;
    signals.alternate_stack = mode == SS_DISABLE ? StackRange{} : StackRange{stack.low, stack.size};
    signals.disarms_alternate_stack = (stack.flags & kAutoDisarm) != 0;
  }
  return old ? old.Write(before) : 0;
}

}  // namespace kernel
