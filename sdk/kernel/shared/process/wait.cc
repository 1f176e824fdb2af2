#include "shared/process/wait.h"

#include "process/placement.h"
#include "process/wait_options.h"
#include "system_call.h"
#include "time/usage.h"

namespace kernel {
namespace {

using State = SharedProcess::State;

constexpr const char* kPurpose = "a child process";

Nanoseconds CpuTimeOf(SharedProcess& process) {
  const ActingAs owner(process);
  return ProcessCpuTime();
}

bool Selects(int kind, int id, unsigned options, const SharedProcess& child) {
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
  for (long error = 0;;) {
    bool may_come = false;
    const auto is_ready = [&](const SharedProcess& child) {
      if (child.parent != &Self() || !Selects(kind, id, options, child)) return false;
      may_come = may_come || child.state != State::kZombie;
      return HasEvent(child, options);
    };
    auto* const named = static_cast<SharedProcess*>(kind == P_PID ? FindProcess(id) : nullptr);
    if (named != nullptr && is_ready(*named)) return Report(*named, options, to, usage);
    if (kind != P_PID) {
      for (SharedProcess& child : Self().children) {
        if (is_ready(child)) return Report(child, options, to, usage);
      }
    }
    if (!may_come) return -ECHILD;
    if ((options & WNOHANG) != 0) return to ? to.Write({}) : 0;
    RETURN_IF_ERROR(error);
    // The end of a thread may give the calling one its children.
    const Events events = kChildHasEvent | ((options & kWaitForOwn) != 0 ? kThreadEnded : 0);
    error = named != nullptr ? named->changes.Wait(kHasEvent, kNever, kPurpose)
                             : Self().changes.Wait(events, kNever, kPurpose);
  }
}

}  // namespace kernel
