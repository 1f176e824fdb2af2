// The calls that send signals.

#include <climits>

#include "base/user_memory.h"
#include "process/process.h"
#include "signal/send.h"
#include "system_call.h"

namespace kernel {
namespace {

// Signal 0 only asks whether the target exists.
long Send(Process& process, Thread* target, const SignalInfo& info) {
  if (info.number == 0) return 0;
  if (!IsSignal(info.number)) return -EINVAL;
  const ActingAs receiver(process);
  if (info.number >= kFirstRealTimeSignal && SignalQueue::total() >= SoftLimit(RLIMIT_SIGPENDING)) {
    if (info.code != SI_USER) return -EAGAIN;
    // kill does not fail for this reason, but queues no more than one.
    if ((Signals().queue.pending() & SetOf(info.number)) != 0) return 0;
  }
  SendSignal(target, info);
  return 0;
}

// The id of any thread stands for its process.
long SendToProcess(int id, const SignalInfo& info) {
  if (id <= 0) return -ESRCH;
  if (Process* const process = FindProcess(id)) return Send(*process, nullptr, info);
  if (const Thread* const thread = FindThread(id)) return Send(thread->process, nullptr, info);
  if (id != kInitProcessId) return -ESRCH;
  return info.number == 0 || IsSignal(info.number) ? -EPERM : -EINVAL;
}

long SendToThread(int process, int id, const SignalInfo& info) {
  if (process <= 0 || id <= 0) return -EINVAL;
  Thread* const thread = FindThread(id);
  if (thread == nullptr || thread->process.id != process) return -ESRCH;
  return Send(thread->process, thread, info);
}

template <typename Select>
long SendToAll(std::span<Process* const> processes, const SignalInfo& info, Select selects) {
  long result = -ESRCH;
  for (Process* const process : processes) {
    if (selects(*process)) result = Send(*process, nullptr, info);
  }
  return result;
}

long ReadInfo(User<SignalInfo> address, int target, int number, SignalInfo& info) {
  RETURN_IF_ERROR(address.Read(info));
  info.number = number;
  const bool impersonates = info.code >= 0 || info.code == SI_TKILL;
  return impersonates && target != CurrentThread().id ? -EPERM : 0;
}

}  // namespace

long SignalProcess(int id, const SignalInfo& info) { return SendToProcess(id, info); }

long SignalGroup(int group, const SignalInfo& info) {
  // No shell could continue the first process's group, so there SIGTSTP only runs handlers.
  const bool needs_handler = group == kFirstProcessId && info.number == SIGTSTP;
  const long result = SendToAll(ProcessesInGroup(group), info, [&](const Process& process) {
    return !needs_handler || (process.signals.handled & SetOf(SIGTSTP)) != 0;
  });
  return needs_handler ? 0 : result;
}

SYSTEM_CALL(kill, (int id, int number)) {
  const SignalInfo info = OwnSignal(number, SI_USER);
  if (id > 0 || id == INT_MIN) return SendToProcess(id, info);
  if (id != -1) return SignalGroup(id == 0 ? CurrentProcess().group : -id, info);
  return SendToAll(Processes(), info,
                   [&](const Process& process) { return process.id != info.sender; });
}

SYSTEM_CALL(tkill, (int id, int number)) {
  const Thread* const thread = FindThread(id);
  const int process = thread != nullptr ? thread->process.id : ProcessId();
  return SendToThread(process, id, OwnSignal(number, SI_TKILL));
}

SYSTEM_CALL(tgkill, (int process, int id, int number)) {
  return SendToThread(process, id, OwnSignal(number, SI_TKILL));
}

SYSTEM_CALL(rt_sigqueueinfo, (int id, int number, User<SignalInfo> address)) {
  SignalInfo info;
  RETURN_IF_ERROR(ReadInfo(address, id, number, info));
  return SendToProcess(id, info);
}

SYSTEM_CALL(rt_tgsigqueueinfo, (int process, int id, int number, User<SignalInfo> address)) {
  SignalInfo info;
  RETURN_IF_ERROR(ReadInfo(address, id, number, info));
  return SendToThread(process, id, info);
}

}  // namespace kernel
