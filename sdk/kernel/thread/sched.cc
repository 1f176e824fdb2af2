// Scheduling policies and processors. As for any ordinary user of Linux, the real-time policies are
// not permitted.

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "base/time.h"
#include "base/user_memory.h"
#include "process/processors.h"
#include "system_call.h"
#include "thread/preemption.h"
#include "thread/thread.h"
#include "wait/scheduler.h"

namespace kernel {
namespace {

enum Policy : int { kOther = 0, kFifo = 1, kRoundRobin = 2, kBatch = 3, kIdle = 5, kDeadline = 6 };
constexpr int kResetOnFork = 0x4000'0000;
constexpr int kHighestPriority = 99;

bool IsRealTime(int policy) { return policy == kFifo || policy == kRoundRobin; }
bool IsOrdinary(int policy) { return policy == kOther || policy == kBatch || policy == kIdle; }

long PriorityBound(int policy, int real_time_bound) {
  if (IsRealTime(policy)) return real_time_bound;
  return IsOrdinary(policy) || policy == kDeadline ? 0 : -EINVAL;
}

long CheckThread(int id) {
  if (id < 0) return -EINVAL;
  return FindThread(id) == nullptr ? -ESRCH : 0;
}

long SetPolicy(Thread& thread, int policy, bool resets_on_fork, User<int> parameters) {
  if (!parameters) return -EINVAL;
  int priority = 0;
  RETURN_IF_ERROR(parameters.Read(priority));
  if (IsRealTime(policy)) return priority >= 1 && priority <= kHighestPriority ? -EPERM : -EINVAL;
  if (!IsOrdinary(policy) || priority != 0) return -EINVAL;
  if (thread.resets_on_fork && !resets_on_fork) return -EPERM;
  thread.policy = static_cast<uint8_t>(policy);
  thread.resets_on_fork = resets_on_fork;
  return 0;
}

}  // namespace

SYSTEM_CALL(sched_yield, ()) {
  Yield();
  return 0;
}

SYSTEM_CALL(sched_get_priority_min, (int policy)) { return PriorityBound(policy, 1); }
SYSTEM_CALL(sched_get_priority_max, (int policy)) {
  return PriorityBound(policy, kHighestPriority);
}

SYSTEM_CALL(sched_setscheduler, (int id, int policy, User<int> parameters)) {
  RETURN_IF_ERROR(CheckThread(id));
  return SetPolicy(*FindThread(id), policy & ~kResetOnFork, (policy & kResetOnFork) != 0,
                   parameters);
}

SYSTEM_CALL(sched_getscheduler, (int id)) {
  RETURN_IF_ERROR(CheckThread(id));
  const Thread& thread = *FindThread(id);
  return thread.policy | (thread.resets_on_fork ? kResetOnFork : 0);
}

SYSTEM_CALL(sched_setparam, (int id, User<int> parameters)) {
  RETURN_IF_ERROR(CheckThread(id));
  Thread& thread = *FindThread(id);
  return SetPolicy(thread, thread.policy, thread.resets_on_fork, parameters);
}

SYSTEM_CALL(sched_getparam, (int id, User<int> parameters)) {
  if (!parameters) return -EINVAL;
  RETURN_IF_ERROR(CheckThread(id));
  return parameters.Write(0);
}

SYSTEM_CALL(sched_rr_get_interval_time64, (int id, User<Timespec> interval)) {
  RETURN_IF_ERROR(CheckThread(id));
  return interval.Write(ToTimespec(kTimeSlice));
}

SYSTEM_CALL(sched_getaffinity, (int id, size_t size, UserAddress processors)) {
  const size_t needed = host::ProcessorCount() > 32 ? 8 : 4;
  if (size < needed || size % sizeof(uint32_t) != 0) return -EINVAL;
  const Thread* const thread = FindThread(id);
  if (thread == nullptr) return -ESRCH;
  const uint64_t set = AffinityOf(*thread);
  RETURN_IF_ERROR(CopyOut(processors, &set, needed));
  return static_cast<long>(needed);
}

SYSTEM_CALL(sched_setaffinity, (int id, size_t size, UserAddress processors)) {
  uint64_t set = 0;
  if (size > 0) RETURN_IF_ERROR(CopyIn(&set, processors, std::min(size, sizeof set)));
  Thread* const thread = FindThread(id);
  if (thread == nullptr) return -ESRCH;
  if ((set & AllProcessors()) == 0) return -EINVAL;
  thread->excluded_processors = ~set;
  return 0;
}

SYSTEM_CALL(getcpu, (User<uint32_t> processor, User<uint32_t> node)) {
  if (processor) RETURN_IF_ERROR(processor.Write(ProcessorOf(CurrentThread())));
  return node ? node.Write(0) : 0;
}

// Threads take turns, so they all see memory in the same order already.
SYSTEM_CALL(membarrier, (uint32_t command, uint32_t flags)) {
  constexpr uint32_t kCommands = 0x7f;
  if (flags != 0) return -EINVAL;
  if (command == 0) return kCommands;
  return std::has_single_bit(command) && (command & kCommands) != 0 ? 0 : -EINVAL;
}

}  // namespace kernel
