#include "process/cpu_limit.h"

#include <algorithm>
#include <csignal>

#include "host/clock.h"
#include "process/placement.h"
#include "process/process.h"

namespace kernel {
namespace {

// The CPU time that is left until a limit in seconds.
Nanoseconds TimeLeft(uint64_t limit) {
  if (limit >= kNever / kSecond) return kNever;
  return std::max<Nanoseconds>(static_cast<Nanoseconds>(limit) * kSecond - ProcessCpuTime(), 0);
}

void Check(Timer& timer) {
  const ActingAs owner(static_cast<CpuLimitTimer&>(timer).process);
  const Limit limit = GetLimit(RLIMIT_CPU);
  if (TimeLeft(limit.hard) == 0) {
    SendSignal(nullptr, {.number = SIGKILL, .code = SI_KERNEL});
  } else if (TimeLeft(limit.soft) == 0) {
    // Linux, too, moves the soft limit on.
    SetLimit(RLIMIT_CPU, {limit.soft + 1, limit.hard});
    SendSignal(nullptr, {.number = SIGXCPU, .code = SI_KERNEL});
  }
  EnforceCpuLimit();
}

}  // namespace

CpuLimitTimer::CpuLimitTimer(Process& owner) : Timer(Check, Urgency::kPrompt), process(owner) {}

void EnforceCpuLimit() {
  CpuLimitTimer*& timer = CurrentProcess().cpu_limit_timer;
  if (timer == nullptr) timer = new CpuLimitTimer(CurrentProcess());
  // Other processes may use the time meanwhile, which must not become a busy wait.
  const Nanoseconds left = TimeLeft(SoftLimit(RLIMIT_CPU));
  timer->Start(AddTimes(host::Now(), left > 0 ? std::max(left, 10 * kMillisecond) : 0));
}

}  // namespace kernel
