#include "shared/process/wait.h"

#include "process/placement.h"
#include "process/wait_options.h"
#include "system_call.h"
#include "time/usage.h"

namespace kernel {
namespace {

using State = SharedProcess::State;

Nanoseconds CpuTimeOf(SharedProcess& process) {
  const ActingAs owner(process);
  return ProcessCpuTime();
}

bool Selects(int kind, int id, unsigned options, const SharedProcess& child) {
  if (kind == P_PID && child.id != id) return false;
  if (kind == P_PGID && child.group != id) return false;
  if ((options & kWaitForOwn) != 0 && child.parent_thread != &CurrentThread()) return false;
  return (options & kWaitForAll) != 0 ||
         (child.exit_signal != SIGCHLD) == ((options & kWaitForClones) != 0);
}

bool HasEvent(const SharedProcess& child, unsigned options) {
  if (child.state == State::kZombie) return (options & WEXITED) != 0;
  return (child.event.code == CLD_STOPPED && (options & WSTOPPED) != 0) ||
         (child.event.code == CLD_CONTINUED && (options & WCONTINUED) != 0);
}

long Report(SharedProcess& child, unsigned options, User<PaddedSignalInfo> to, User<Usage> usage) {
  const SignalInfo info = DescribeEvent(child);
  const Nanoseconds time = CpuTimeOf(child) + child.children_cpu_time;
  if ((options & WNOWAIT) == 0) {
    child.event = {};
    if (child.state == State::kZombie) {
      Self().children_cpu_time += time;
      DeleteProcess(child);
    }
  }
  if (usage) RETURN_IF_ERROR(usage.Write(UsageOf(time)));
  return to ? to.Write({info}) : 0;
}

}  // namespace

SignalInfo DescribeEvent(SharedProcess& process) {
  constexpr Nanoseconds kTick = kSecond / 100;
  return {.number = SIGCHLD,
          .code = process.event.code,
          .sender = process.id,
          .user = kUserId,
          .value = static_cast<uint32_t>(process.event.status),
          .rest = {static_cast<uint32_t>(CpuTimeOf(process) / kTick), 0}};
}

SYSTEM_CALL(waitid,
            (int kind, int id, User<PaddedSignalInfo> to, unsigned options, User<Usage> usage)) {
  if (!AreValidWaitArguments(kind, id, options)) return -EINVAL;
  if (kind == P_PGID && id == 0) id = Self().group;
  // A child's event takes precedence over the signal that announces it.
  for (long error = 0;; error = Self().changes.Wait(kAllEvents, kNever, "a child process")) {
    bool may_come = false;
    for (SharedProcess& child : Self().children) {
      if (!Selects(kind, id, options, child)) continue;
      if (HasEvent(child, options)) return Report(child, options, to, usage);
      may_come = may_come || child.state != State::kZombie;
    }
    if (!may_come) return -ECHILD;
    if ((options & WNOHANG) != 0) return to ? to.Write({}) : 0;
    RETURN_IF_ERROR(error);
  }
}

}  // namespace kernel
