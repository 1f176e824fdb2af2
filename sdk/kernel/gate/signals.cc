// Running signal handlers. A handler is an ordinary call at the end of a system call or at a
// preemption point. It may fork, or leave by longjmp or by an exception, so the kernel has returned
// and no object with a destructor is alive here while it runs.

#include <csignal>
#include <cstdint>
#include <cstring>

#include "gate/forward.h"
#include "gate/stack_chain.h"
#include "gate/stack_check.h"
#include "thread/preemption.h"

DECLARE_CALL(set_signal_action);
DECLARE_CALL(has_signal);
DECLARE_CALL(next_signal);
DECLARE_CALL(end_signal);
DECLARE_CALL(raise_stack_fault);

namespace kernel::gate {
namespace {

// musl's SIGCANCEL, and how often the thread has run its handler.
constexpr int kCancelSignal = 33;
constinit thread_local unsigned cancellations = 0;

struct Delivery {
  SignalFrame frame;
  siginfo_t info;
  // Its registers are all zero.
  ucontext_t context;
};

enum class Handled : uint8_t { kNothing, kInterrupting, kRestarting };

Handled RunHandlers();

void CallHandler(void* argument) {
  auto& [frame, info, context] = *static_cast<Delivery*>(argument);
  // Linux sets up the frames of all signals that it can deliver, so the last one's runs first.
  RunHandlers();
  const uintptr_t handler = frame.handler;
  // NOLINTBEGIN(performance-no-int-to-ptr)
  if ((frame.flags & SA_SIGINFO) != 0) {
    reinterpret_cast<void (*)(int, void*, void*)>(handler)(info.si_signo, &info, &context);
  } else {
    reinterpret_cast<void (*)(int)>(handler)(info.si_signo);
  }
  // NOLINTEND(performance-no-int-to-ptr)
}

void CallOnAlternateStack(void* delivery) {
  const SignalFrame& frame = static_cast<Delivery*>(delivery)->frame;
  backtab_stack_limit = frame.stack_low;
  backtab_call_on_stack(CallHandler, delivery, (frame.stack_low + frame.stack_size) & ~15U);
}

// Not inlined, so that looking for a further signal takes no room for a frame.
[[gnu::noinline]] Handled RunNextHandler() {
  Delivery delivery{};
  auto& [frame, info, context] = delivery;
  const auto address = reinterpret_cast<long>(&frame);
  if (__kernel_next_signal(address, reinterpret_cast<long>(&info), 0, 0, 0, 0) == 0) {
    return Handled::kNothing;
  }
  if (info.si_signo == kCancelSignal) ++cancellations;
  std::memcpy(&context.uc_sigmask, frame.mask, sizeof frame.mask);
  std::memcpy(&context.uc_stack, frame.alternate_stack, sizeof frame.alternate_stack);
  if (frame.stack_size == 0) {
    CallWithRoom(CallHandler, &delivery);
  } else {
    // The windows of one stack of the engine all lie in one stack in memory.
    CallOnNewStack(CallOnAlternateStack, &delivery);
  }
  std::memcpy(frame.mask, &context.uc_sigmask, sizeof frame.mask);
  __kernel_end_signal(address, 0, 0, 0, 0, 0);
  return (frame.flags & SA_RESTART) != 0 ? Handled::kRestarting : Handled::kInterrupting;
}

// The result is that of the first handler.
Handled RunHandlers() {
  Handled first = Handled::kNothing;
  while (__kernel_has_signal(0, 0, 0, 0, 0, 0) != 0) {
    const Handled handled = RunNextHandler();
    if (first == Handled::kNothing) first = handled;
  }
  return first;
}

bool DeliverSignals() {
  const unsigned before = cancellations;
  // The C library acts on a cancellation, so the call must return to it, even if the request came
  // during a handler with SA_RESTART.
  return RunHandlers() != Handled::kInterrupting && cancellations == before;
}

// As on Linux, the fault repeats when the handler returns.
void HandleOverflow(uintptr_t pointer) {
  while (__kernel_raise_stack_fault(static_cast<long>(pointer), 0, 0, 0, 0, 0) == 0) RunHandlers();
}

}  // namespace

extern "C" long __kernel_rt_sigaction(long number, long change, long old, long size, long, long) {
  deliver_signals = DeliverSignals;
  handle_overflow = HandleOverflow;
  LinkPreemption();
  return __kernel_set_signal_action(number, change, old, size, 0, 0);
}

}  // namespace kernel::gate
