// System V semaphores. As on Linux, the call that makes a waiting operation possible also performs
// it, so a waiter cannot miss a value that lasts only a moment.

#include <algorithm>
#include <span>
#include <utility>

#include "base/hash_index.h"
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

// One call of semop.
struct Request : ListNode<>, ListNode<Request> {
  static constexpr long kMustWait = 1;

  bool is_complex() const { return operations.size() > 1; }
  // A thread that is interrupted may be about to end, and would then lose what it took. One that is
  // stopped would keep it from the others.
  bool can_finish() const { return !task.interrupted && !task.stopped; }

  std::span<const Operation> operations;
  int process = ProcessId();
  Task& task = *current_task;
  const Operation* blocked_at = nullptr;
  long result = kMustWait;
};

class Set;

// What SEM_UNDO adds to a semaphore when a process ends. It stays until then, or until the
// semaphore is set or removed.
struct Adjustment : ListNode<>, Allocated {
  Set* set = nullptr;
  size_t index = 0;
  int amount = 0;
  HashLink by_semaphore;
  HashLink by_process;
};

constinit HashIndex<Adjustment> adjustments_by_semaphore;
constinit HashIndex<Adjustment> adjustments_by_process;

struct Semaphore {
  ~Semaphore() { ClearAdjustments(); }

  void ClearAdjustments() {
    for (const Adjustment& each : adjustments) delete &each;
  }

  int value = 0;
  int last_process = 0;
  List<Adjustment> adjustments;
  // The requests that have only one operation, and wait for this semaphore.
  List<Request, Request> awaiting_increase;
  List<Request, Request> awaiting_zero;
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

  void Enqueue(Request& request) {
    waiting.PushBack(request);
    const Operation& first = request.operations.front();
    Semaphore& semaphore = semaphores[first.index];
    (request.is_complex() ? complex_
     : first.change == 0  ? semaphore.awaiting_zero
                          : semaphore.awaiting_increase)
        .PushBack(request);
  }

  // Finishes the requests that a change of the semaphore has made possible. Those that only wait
  // for zero come first. As on Linux, all requests are tried while one has several operations.
  void Settle(size_t index) {
    if (!complex_.empty()) {
      while (FinishOne(false) || FinishOne(true)) continue;
      return;
    }
    Semaphore& semaphore = semaphores[index];
    for (Request& request : semaphore.awaiting_increase) {
      if (semaphore.value == 0) break;
      TryToFinish(request);
    }
    if (semaphore.value != 0) return;
    for (Request& request : semaphore.awaiting_zero) TryToFinish(request);
  }

  void Settle(std::span<const Operation> operations) {
    if (!complex_.empty()) operations = operations.first(1);
    for (const Operation& operation : operations) Settle(operation.index);
  }

  void SettleAll() {
    const size_t count = complex_.empty() ? semaphores.size() : 1;
    for (size_t index = 0; index < count; ++index) Settle(index);
  }

  void SetValue(size_t index, int value) {
    semaphores[index].value = value;
    semaphores[index].last_process = ProcessId();
    semaphores[index].ClearAdjustments();
    changed = Time::Now();
  }

  long CountWaiting(int index, bool for_zero) {
    long count = 0;
    Semaphore& semaphore = semaphores[static_cast<size_t>(index)];
    for (auto* const list :
         {&complex_, for_zero ? &semaphore.awaiting_zero : &semaphore.awaiting_increase}) {
      for (const Request& each : *list) {
        count += each.blocked_at->index == index && (each.blocked_at->change == 0) == for_zero;
      }
    }
    return count;
  }

  static void Finish(Request& request, long result) {
    request.result = result;
    request.ListNode<>::Unlink();
    request.ListNode<Request>::Unlink();
    Wake(request.task);
  }

  Vector<Semaphore> semaphores;
  List<Request> waiting;
  Time operated;

 private:
  // The process's adjustment of the semaphore, which starts as 0.
  int& AdjustmentOf(size_t index, int process) {
    Semaphore& semaphore = semaphores[index];
    // Ids have 22 bits.
    const uint64_t key = (uint64_t{reinterpret_cast<uintptr_t>(&semaphore)} << 22) + process;
    if (Adjustment* const found = adjustments_by_semaphore.Find(key).front()) return found->amount;
    auto* const added = new Adjustment;
    added->set = this;
    added->index = index;
    semaphore.adjustments.PushBack(*added);
    adjustments_by_semaphore.Insert(*added, added->by_semaphore, key);
    adjustments_by_process.Insert(*added, added->by_process, process);
    return added->amount;
  }

  long Examine(const Operation& operation, int process) {
    const Semaphore& semaphore = semaphores[operation.index];
    const int value = semaphore.value + operation.change;
    if (value < 0 || (operation.change == 0 && value != 0)) {
      return (operation.flags & kNoWait) != 0 ? -EAGAIN : Request::kMustWait;
    }
    if (value > kLargestValue) return -ERANGE;
    if ((operation.flags & kUndo) == 0) return 0;
    const int adjustment = AdjustmentOf(operation.index, process) - operation.change;
    return adjustment < -kLargestValue - 1 || adjustment > kLargestValue ? -ERANGE : 0;
  }

  void Apply(const Operation& operation, int process, int sign) {
    Semaphore& semaphore = semaphores[operation.index];
    semaphore.value += sign * operation.change;
    if ((operation.flags & kUndo) == 0) return;
    AdjustmentOf(operation.index, process) -= sign * operation.change;
  }

  bool TryToFinish(Request& request) {
    const long result = request.can_finish() ? Try(request) : Request::kMustWait;
    if (result != Request::kMustWait) Finish(request, result);
    return result != Request::kMustWait;
  }

  bool FinishOne(bool may_alter) {
    const auto alters = [](const Operation& operation) { return operation.change != 0; };
    for (Request& request : waiting) {
      if (std::ranges::any_of(request.operations, alters) == may_alter && TryToFinish(request))
        return true;
    }
    return false;
  }

  // The requests that have several operations.
  List<Request, Request> complex_;
};

// No waiting request sees only a part of the adjustments.
void UndoForProcess() {
  const int process = ProcessId();
  Vector<std::pair<Set*, size_t>> changed;
  for (const Adjustment& adjustment : adjustments_by_process.Find(process)) {
    if (adjustment.amount != 0) {
      Semaphore& semaphore = adjustment.set->semaphores[adjustment.index];
      semaphore.value = std::clamp(semaphore.value + adjustment.amount, 0, kLargestValue);
      semaphore.last_process = process;
      adjustment.set->operated = Time::Now();
      changed.emplace_back(adjustment.set, adjustment.index);
    }
    delete &adjustment;
  }
  for (const auto& [set, index] : changed) set->Settle(index);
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
  if (request.result == 0 && alters) set->Settle(operations);
  if (request.result == Request::kMustWait) set->Enqueue(request);
  while (request.result == Request::kMustWait) {
    const long result = Block(deadline, "a System V semaphore");
    if (request.result != Request::kMustWait) break;
    if (result < 0) return result == -ETIMEDOUT ? -EAGAIN : -EINTR;
    // It may have been passed over while it was interrupted or stopped.
    set->Settle(operations);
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
  set.SettleAll();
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
      set->Settle(static_cast<size_t>(index));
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
