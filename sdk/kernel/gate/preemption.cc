// The functions that the driver calls at preemption points (thread/preemption.h).

#include "thread/preemption.h"

#include "gate/forward.h"

DECLARE_CALL(is_turn_over);
DECLARE_CALL(end_turn);

namespace kernel {
namespace {

constexpr int kPollsPerTurn = 1000;

constinit int polls_left = kPollsPerTurn;

void Preempt(bool is_polling) {
  if (__kernel_is_turn_over(is_polling, 0, 0, 0, 0, 0) != 0) __kernel_end_turn(0, 0, 0, 0, 0, 0);
}

}  // namespace

// Before an atomic load. A thread that makes many probably waits for another.
extern "C" [[gnu::noinline]] void __kernel_preempt() {
  if (--polls_left > 0) return;
  polls_left = kPollsPerTurn;
  Preempt(true);
}

// In a loop, which has a counter of its own.
extern "C" [[gnu::noinline]] void __kernel_preempt_now() { Preempt(false); }

void LinkPreemption() {
  [[maybe_unused]] void (*volatile entry)() = __kernel_preempt;
  entry = __kernel_preempt_now;
}

}  // namespace kernel
