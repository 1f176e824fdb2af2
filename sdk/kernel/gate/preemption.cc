// The functions that the driver calls at preemption points (thread/preemption.h).

#include "thread/preemption.h"

#include <algorithm>

#include "gate/forward.h"
#include "gate/switch_points.h"

DECLARE_CALL(is_turn_over);
DECLARE_CALL(end_turn);

namespace kernel {
namespace {

constexpr int kPollsPerTurn = 1000;

// The iterations between two checks. A check reads the clock, so the fastest loops run for some
// tens of microseconds. An iteration can also take milliseconds, and checks then come sooner.
constexpr int kFewestIterations = 64;
constexpr int kMostIterations = 32'768;

constinit int polls_left = kPollsPerTurn;
constinit int iterations = kMostIterations;

long Preempt(bool is_polling) {
  const long state = __kernel_is_turn_over(is_polling, 0, 0, 0, 0, 0);
  if (state != kTurnGoesOn) __kernel_end_turn(0, 0, 0, 0, 0, 0);
  return state;
}

}  // namespace

void gate::YieldFromProgram() { Preempt(true); }

extern "C" bool backtab_point_at_lock(LockEvent event, uintptr_t lock) {
  const uint32_t site = event == kLockAttempt ? lock << kPointKindBits | kPointAtLock
                                              : uint32_t{event} << kPointKindBits | kPointAtPoll;
  if (!gate::ShouldYield(site, lock)) return false;
  Preempt(true);
  return true;
}

// Before an atomic load, or in a loop that only polls. A thread that makes many probably waits for
// another.
extern "C" [[gnu::noinline]] void __kernel_preempt() {
  if (backtab_is_simulated && gate::ShouldYield(kPointAtPoll, 0)) Preempt(true);
  if (--polls_left > 0) return;
  polls_left = kPollsPerTurn;
  Preempt(true);
}

// In any other loop, when its counter has run out. Returns the counter's next value.
extern "C" [[gnu::noinline]] int __kernel_preempt_now() {
  const bool is_overdue = Preempt(false) == kCheckOverdue;
  iterations =
      std::clamp(is_overdue ? iterations / 8 : iterations * 2, kFewestIterations, kMostIterations);
  return iterations;
}

void LinkPreemption() {
  [[maybe_unused]] void (*volatile poll)() = __kernel_preempt;
  [[maybe_unused]] int (*volatile count)() = __kernel_preempt_now;
}

}  // namespace kernel
