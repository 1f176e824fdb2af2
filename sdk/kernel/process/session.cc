// The calls on process ids, groups, sessions and priorities.

#include <sys/resource.h>

#include <algorithm>

#include "process/placement.h"
#include "process/process.h"
#include "system_call.h"

namespace kernel {
namespace {

// The id of any thread stands for its process.
Process* ProcessOf(int id) {
  const Thread* const thread = FindThread(id);
  return thread != nullptr ? &thread->process : FindProcess(id);
}

// Calls `visit` for the threads that the first two arguments of getpriority or setpriority name.
template <typename Visit>
void ForSelected(int kind, int id, Visit visit) {
  const auto visit_all = [&](std::span<Process* const> processes) {
    for (Process* const process : processes) {
      for (Thread& thread : process->threads) visit(thread);
    }
  };
  if (kind == PRIO_PROCESS) {
    if (Thread* const thread = FindThread(id)) visit(*thread);
  } else if (kind == PRIO_PGRP) {
    visit_all(ProcessesInGroup(id == 0 ? CurrentProcess().group : id));
  } else if (id == 0 || id == static_cast<int>(kUserId)) {
    visit_all(Processes());
  }
}

}  // namespace

SYSTEM_CALL(getpid, ()) { return ProcessId(); }
SYSTEM_CALL(getppid, ()) { return CurrentProcess().parent_id; }

SYSTEM_CALL(getpgid, (int id)) {
  const Process* const process = ProcessOf(id);
  return process != nullptr ? process->group : -ESRCH;
}

SYSTEM_CALL(getsid, (int id)) {
  const Process* const process = ProcessOf(id);
  return process != nullptr ? process->session : -ESRCH;
}

SYSTEM_CALL(setsid, ()) {
  Process& process = CurrentProcess();
  RETURN_IF_ERROR(CheckGroupChange(process, 0));
  SetGroup(process, process.id);
  return process.session = process.id;
}

SYSTEM_CALL(setpgid, (int id, int group)) {
  if (group < 0) return -EINVAL;
  Process* const process = FindProcess(id);
  if (process == nullptr) return -ESRCH;
  if (group == 0) group = process->id;
  RETURN_IF_ERROR(CheckGroupChange(*process, group));
  SetGroup(*process, group);
  return 0;
}

// The result is 20 minus the lowest niceness, so that it is never negative.
SYSTEM_CALL(getpriority, (int kind, int id)) {
  if (kind < PRIO_PROCESS || kind > PRIO_USER) return -EINVAL;
  long result = -ESRCH;
  ForSelected(kind, id,
              [&](const Thread& thread) { result = std::max<long>(result, 20 - thread.niceness); });
  return result;
}

// The niceness is remembered, but all threads take turns alike.
SYSTEM_CALL(setpriority, (int kind, int id, int wanted)) {
  if (kind < PRIO_PROCESS || kind > PRIO_USER) return -EINVAL;
  long result = -ESRCH;
  ForSelected(kind, id, [&](Thread& thread) {
    if (wanted < thread.niceness) {
      result = -EACCES;
    } else {
      thread.niceness = static_cast<uint8_t>(std::min(wanted, 19));
      if (result == -ESRCH) result = 0;
    }
  });
  return result;
}

}  // namespace kernel
