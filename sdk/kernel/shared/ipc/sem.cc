// System V semaphores. As on Linux, the call that makes a waiting operation possible also performs
// it, so a waiter cannot miss a value that lasts only a moment.

#include <algorithm>
#include <span>

#include "base/list.h"
#include "base/time.h"
#include "host/clock.h"
#include "process/exit.h"
#include "process/identity.h"
#include "shared/ipc/objects.h"
#include "system_call.h"
#include "wait/scheduler.h"

namespace kernel::ipc {
namespace {

// Linux's values and default limits.
constexpr int kUndo = 0x1000;
enum : int {
  kGetProcess = 11,
  kGetValue = 12,
  kGetAll = 13,
  kCountWaitingForIncrease = 14,
  kCountWaitingForZero = 15,
  kSetValue = 16,
  kSetAll = 17,
  kStatIndex = 18,
  kUsage = 19,
  kStatAnyIndex = 20,
};
constexpr int kMostSets = 32000;
constexpr int kLargestSet = 32000;
constexpr int kMostOperations = 500;
constexpr int kLargestValue = 32767;

// In all sets together. Linux allows more than the kernel's memory could hold.
constexpr int kMostSemaphores = 1'024'000;

// Linux's struct sembuf.
struct Operation {
  uint16_t index;
  int16_t change;
  int16_t flags;
};

// Linux's struct semid64_ds.
struct Status {
  Permissions permissions;
  Time operated;
  Time changed;
  uint32_t count;
  uint32_t unused[2];
};

struct Semaphore {
  int value = 0;
  int last_process = 0;
  // What SEM_UNDO adds when a process ends. None is 0.
  struct Adjustment {
    int process;
    int amount;
  };
  Vector<Adjustment> adjustments;

  int AdjustmentOf(int process) const {
    for (const Adjustment& each : adjustments) {
      if (each.process == process) return each.amount;
    }
    return 0;
  }

  void Adjust(int process, int change) {
    const int amount = AdjustmentOf(process) + change;
    std::erase_if(adjustments, [&](const Adjustment& each) { return each.process == process; });
    if (amount != 0) adjustments.push_back({process, amount});
  }
};

// One call of semop. It is finished when it is in no list.
struct Request : ListNode<> {
  static constexpr long kMustWait = 1;

  std::span<const Operation> operations;
  int process = ProcessId();
  Task& task = *current_task;
  const Operation* blocked_at = nullptr;
  long result = kMustWait;
};

constinit Table table(kMostSets);
constinit int semaphore_count = 0;

class Set final : public Object {
 public:
  explicit Set(int count) : semaphores(static_cast<size_t>(count)) { semaphore_count += count; }
  ~Set() override { semaphore_count -= static_cast<int>(semaphores.size()); }

  // Performs all operations or none. Returns 0, a negative errno or Request::kMustWait.
  long Try(Request& request) {
    long result = 0;
    size_t done = 0;
    for (; done < request.operations.size(); ++done) {
      request.blocked_at = &request.operations[done];
      result = Examine(*request.blocked_at, request.process);
      if (result != 0) break;
      Apply(*request.blocked_at, request.process, 1);
    }
    if (result != 0) {
      while (done > 0) Apply(request.operations[--done], request.process, -1);
      return result;
    }
    for (const Operation& each : request.operations) {
      semaphores[each.index].last_process = request.process;
    }
    operated = Time::Now();
    return 0;
  }

  // Finishes the requests that can be finished now. Those that only wait for zero come first.
  void Settle() {
    while (FinishOne(false) || FinishOne(true)) continue;
  }

  void SetValue(size_t index, int value) {
    semaphores[index].value = value;
    semaphores[index].last_process = ProcessId();
    semaphores[index].adjustments.clear();
    changed = Time::Now();
  }

  long CountWaiting(int index, bool for_zero) {
    long count = 0;
    for (const Request& each : waiting) {
      count += each.blocked_at->index == index && (each.blocked_at->change == 0) == for_zero;
    }
    return count;
  }

  static void Finish(Request& request, long result) {
    request.result = result;
    request.Unlink();
    Wake(request.task);
  }

  Vector<Semaphore> semaphores;
  List<Request> waiting;
  Time operated;
  bool may_have_adjustments = false;

 private:
  long Examine(const Operation& operation, int process) const {
    const Semaphore& semaphore = semaphores[operation.index];
    const int value = semaphore.value + operation.change;
    if (value < 0 || (operation.change == 0 && value != 0)) {
      return (operation.flags & kNoWait) != 0 ? -EAGAIN : Request::kMustWait;
    }
    if (value > kLargestValue) return -ERANGE;
    if ((operation.flags & kUndo) == 0) return 0;
    const int adjustment = semaphore.AdjustmentOf(process) - operation.change;
    return adjustment < -kLargestValue - 1 || adjustment > kLargestValue ? -ERANGE : 0;
  }

  void Apply(const Operation& operation, int process, int sign) {
    Semaphore& semaphore = semaphores[operation.index];
    semaphore.value += sign * operation.change;
    if ((operation.flags & kUndo) == 0) return;
    semaphore.Adjust(process, -sign * operation.change);
    may_have_adjustments = true;
  }

  bool FinishOne(bool may_alter) {
    const auto alters = [](const Operation& operation) { return operation.change != 0; };
    for (Request& request : waiting) {
      // A thread that is interrupted may be about to end, and would then lose what it took. One
      // that is stopped would keep it from the others.
      if (request.task.interrupted || request.task.stopped) continue;
      if (std::ranges::any_of(request.operations, alters) != may_alter) continue;
      const long result = Try(request);
      if (result == Request::kMustWait) continue;
      Finish(request, result);
      return true;
    }
    return false;
  }
};

void UndoForProcess() {
  const int process = ProcessId();
  table.ForEach<Set>([&](Set& set) {
    if (!set.may_have_adjustments) return;
    for (Semaphore& semaphore : set.semaphores) {
      const int amount = semaphore.AdjustmentOf(process);
      if (amount == 0) continue;
      semaphore.Adjust(process, -amount);
      semaphore.value = std::clamp(semaphore.value + amount, 0, kLargestValue);
      semaphore.last_process = process;
      set.operated = Time::Now();
    }
    set.Settle();
  });
}

constinit ExitHook exit_hook{UndoForProcess};

long Operate(int id, UserAddress user_operations, size_t count, User<Timespec> timeout) {
  if (count == 0 || id < 0) return -EINVAL;
  if (count > kMostOperations) return -E2BIG;
  Vector<Operation> operations(count);
  RETURN_IF_ERROR(CopyIn(operations.data(), user_operations, count * sizeof(Operation)));
  Nanoseconds deadline = kNever;
  if (timeout) {
    const Nanoseconds duration = ReadTime(timeout);
    RETURN_IF_ERROR(duration);
    deadline = AddTimes(host::Now(), duration);
  }
  const Ref<Set> set = static_cast<Set*>(table.Find(id));
  if (!set) return -EINVAL;
  bool alters = false;
  for (const Operation& operation : operations) {
    if (operation.index >= set->semaphores.size()) return -EFBIG;
    alters = alters || operation.change != 0;
    if ((operation.flags & kUndo) != 0) AddExitHook(exit_hook);
  }
  RETURN_IF_ERROR(set->Check(alters ? kWrite : kRead));

  Request request;
  request.operations = operations;
  request.result = set->Try(request);
  if (request.result == 0 && alters) set->Settle();
  if (request.result == Request::kMustWait) set->waiting.PushBack(request);
  while (request.linked()) {
    const long result = Block(deadline, "a System V semaphore");
    if (result < 0 && request.linked()) return result == -ETIMEDOUT ? -EAGAIN : -EINTR;
    // It may have been passed over while it was interrupted or stopped.
    if (request.linked()) set->Settle();
  }
  return request.result;
}

long Report(int command, UserAddress to) {
  // Linux's struct seminfo. For SEM_INFO two of the fields have what is in use.
  constexpr int kUndoSize = 20;
  const bool usage = command == kUsage;
  const int32_t info[] = {kMostSemaphores, kMostSets,
                          kMostSemaphores, kMostSemaphores,
                          kLargestSet,     kMostOperations,
                          kMostOperations, usage ? static_cast<int32_t>(table.count()) : kUndoSize,
                          kLargestValue,   usage ? semaphore_count : kLargestValue};
  RETURN_IF_ERROR(CopyOut(to, info, sizeof info));
  return table.highest_index();
}

long GetAll(const Set& set, UserAddress to) {
  Vector<uint16_t> values;
  values.reserve(set.semaphores.size());
  for (const Semaphore& each : set.semaphores) values.push_back(static_cast<uint16_t>(each.value));
  return CopyOut(to, values.data(), values.size() * sizeof values[0]);
}

long SetAll(Set& set, UserAddress from) {
  Vector<uint16_t> values(set.semaphores.size());
  RETURN_IF_ERROR(CopyIn(values.data(), from, values.size() * sizeof values[0]));
  if (std::ranges::max(values) > kLargestValue) return -ERANGE;
  for (size_t i = 0; i < values.size(); ++i) set.SetValue(i, values[i]);
  set.Settle();
  return 0;
}

long Inspect(Set& set, int index, int command) {
  RETURN_IF_ERROR(set.Check(kRead));
  if (index < 0 || static_cast<size_t>(index) >= set.semaphores.size()) return -EINVAL;
  const Semaphore& semaphore = set.semaphores[static_cast<size_t>(index)];
  if (command == kGetValue) return semaphore.value;
  if (command == kGetProcess) return semaphore.last_process;
  return set.CountWaiting(index, command == kCountWaitingForZero);
}

}  // namespace

SYSTEM_CALL(semget, (int key, int count, int flags)) {
  if (count < 0 || count > kLargestSet) return -EINVAL;
  const auto fits = [&](const Object& found) {
    return static_cast<size_t>(count) <= static_cast<const Set&>(found).semaphores.size();
  };
  return table.Get(key, flags, fits, [&](Ref<Object>& object) -> long {
    if (count == 0) return -EINVAL;
    if (count > kMostSemaphores - semaphore_count) return -ENOSPC;
    object = MakeRef<Set>(count);
    return 0;
  });
}

SYSTEM_CALL(semop, (int id, UserAddress operations, size_t count)) {
  return Operate(id, operations, count, {});
}

SYSTEM_CALL(semtimedop_time64,
            (int id, UserAddress operations, size_t count, User<Timespec> timeout)) {
  return Operate(id, operations, count, timeout);
}

SYSTEM_CALL(semctl, (int id, int index, int command, UserAddress argument)) {
  if (id < 0) return -EINVAL;
  if (command == kInfo || command == kUsage) return Report(command, argument);
  const auto value = static_cast<int>(argument);
  if (command == kSetValue && (value < 0 || value > kLargestValue)) return -ERANGE;
  Status status{};
  if (command == kSet) RETURN_IF_ERROR(User<Status>(argument).Read(status));
  const bool by_index = command == kStatIndex || command == kStatAnyIndex;
  const Ref<Set> set = static_cast<Set*>(by_index ? table.AtIndex(id) : table.Find(id));
  if (!set) return -EINVAL;
  switch (command) {
    case kStat:
    case kStatIndex:
    case kStatAnyIndex:
      if (command != kStatAnyIndex) RETURN_IF_ERROR(set->Check(kRead));
      status = {set->permissions,
                set->operated,
                set->changed,
                static_cast<uint32_t>(set->semaphores.size()),
                {}};
      RETURN_IF_ERROR(User<Status>(argument).Write(status));
      return by_index ? set->id : 0;
    case kSet:
      return set->SetPermissions(status.permissions);
    case kRemove:
      for (Request& request : set->waiting) Set::Finish(request, -EIDRM);
      table.Remove(*set);
      return 0;
    case kGetAll:
      RETURN_IF_ERROR(set->Check(kRead));
      return GetAll(*set, argument);
    case kSetAll:
      RETURN_IF_ERROR(set->Check(kWrite));
      return SetAll(*set, argument);
    case kSetValue:
      if (index < 0 || static_cast<size_t>(index) >= set->semaphores.size()) return -EINVAL;
      RETURN_IF_ERROR(set->Check(kWrite));
      set->SetValue(static_cast<size_t>(index), value);
      set->Settle();
      return 0;
    case kGetValue:
    case kGetProcess:
    case kCountWaitingForIncrease:
    case kCountWaitingForZero:
      return Inspect(*set, index, command);
    default:
      return -EINVAL;
  }
}

}  // namespace kernel::ipc
