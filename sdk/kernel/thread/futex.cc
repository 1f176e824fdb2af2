#include "thread/futex.h"

#include <algorithm>
#include <cstddef>

#include "base/hash_table.h"
#include "base/time.h"
#include "host/clock.h"
#include "mm/futex_key.h"
#include "system_call.h"
#include "thread/interface.h"
#include "thread/short_path.h"
#include "wait/scheduler.h"
#include "wait/thread_hooks.h"

namespace kernel {
namespace {

enum Operation : int {
  kWait = 0,
  kWake = 1,
  kRequeue = 3,
  kCompareAndRequeue = 4,
  kWakeAndModify = 5,
  kLockInheriting = 6,
  kUnlockInheriting = 7,
  kTryLockInheriting = 8,
  kWaitForBits = 9,
  kWakeBits = 10,
  kLockInheritingWithClock = 13,
};
constexpr int kPrivate = 128;
constexpr int kWallClock = 256;

using Word = User<uint32_t>;

// A waiter has been woken when it is in no bucket.
struct FutexWaiter : ListNode<> {
  FutexWaiter(UserAddress word, uint32_t wanted) : key(KeyOfFutex(word)), bits(wanted) {}

  FutexKey key;
  uint32_t bits;
  Thread& thread = CurrentThread();
};

uint32_t HashOf(const FutexKey& key) {
  return static_cast<uint32_t>(key.offset + reinterpret_cast<uintptr_t>(key.object));
}

uint32_t HashOfWaiter(const FutexWaiter& waiter) { return HashOf(waiter.key); }

constinit HashTable<FutexWaiter, HashOfWaiter> futex_waiters;

List<FutexWaiter>& BucketOf(const FutexKey& key) { return futex_waiters.BucketOf(HashOf(key)); }

FutexWaiter* FirstWaiter(UserAddress address) {
  const FutexKey key = KeyOfFutex(address);
  for (FutexWaiter& waiter : BucketOf(key)) {
    if (waiter.key == key) return &waiter;
  }
  return nullptr;
}

void WakeWaiter(FutexWaiter& waiter) {
  waiter.Unlink();
  Wake(waiter.thread.task);
}

const char* PurposeOf(int operation) {
  switch (operation & kFutexPurposeMask) {
    case kWaitsForMutex:
      return "a mutex";
    case kWaitsForCondition:
      return "a condition variable";
    case kWaitsForThread:
      return "another thread to end";
    case kWaitsForSemaphore:
      return "a semaphore";
    case kWaitsForReadWriteLock:
      return "a read-write lock";
    case kWaitsForBarrier:
      return "a barrier";
    default:
      return "a futex";
  }
}

struct Timeout {
  Nanoseconds time = kNever;
  bool on_wall_clock = false;

  Nanoseconds Left() const { return time - (on_wall_clock ? host::WallClock() : host::Now()); }

  Nanoseconds Deadline() const {
    if (time == kNever || !on_wall_clock) return time;
    return AddTimes(host::Now(), std::max<Nanoseconds>(Left(), 0));
  }
};

long Sleep(UserAddress address, uint32_t bits, Timeout timeout, const char* purpose) {
  FutexWaiter waiter(address, bits);
  futex_waiters.Add(waiter);
  for (;;) {
    const long result = Block(timeout.Deadline(), purpose);
    if (!waiter.linked()) return 0;
    // The wall clock is coarser than the monotonic one, and may not show the time yet.
    if (result == kRestart || (result == -ETIMEDOUT && timeout.Left() <= 0)) return result;
  }
}

long Wait(Word word, uint32_t expected, uint32_t bits, Timeout timeout, const char* purpose) {
  uint32_t value = 0;
  RETURN_IF_ERROR(word.Read(value));
  if (value != expected) return -EAGAIN;
  const long result = Sleep(word.address(), bits, timeout, purpose);
  return timeout.time == kNever ? result : NeverRestart(result);
}

long Requeue(UserAddress from, int wakes, int moves, UserAddress to) {
  if (wakes < 0 || moves < 0 || to % sizeof(uint32_t) != 0) return -EINVAL;
  const int woken = WakeFutex(from, wakes);
  const FutexKey source = KeyOfFutex(from);
  const FutexKey target = KeyOfFutex(to);
  List<FutexWaiter> moving;
  int moved = 0;
  for (FutexWaiter& waiter : BucketOf(source)) {
    if (moved == moves) break;
    if (waiter.key != source) continue;
    waiter.key = target;
    moving.PushBack(waiter);
    ++moved;
  }
  while (FutexWaiter* const waiter = moving.front()) futex_waiters.Add(*waiter);
  return woken + moved;
}

// FUTEX_WAKE_OP. `code` holds an operation, a comparison and two signed operands of 12 bits.
long WakeAndModify(UserAddress first, int first_wakes, Word second, int second_wakes,
                   uint32_t code) {
  uint32_t operand = static_cast<int32_t>(code << 8) >> 20;
  if (code >> 31 != 0) operand = 1U << (operand & 31);
  const int32_t other = static_cast<int32_t>(code << 20) >> 20;
  const uint32_t operation = code >> 28 & 7;
  const uint32_t comparison = code >> 24 & 15;
  if (operation > 4 || comparison > 5) return -ENOSYS;
  if (second.address() % sizeof(uint32_t) != 0) return -EINVAL;

  uint32_t old = 0;
  RETURN_IF_ERROR(second.Read(old));
  const uint32_t results[] = {operand, old + operand, old | operand, old & ~operand, old ^ operand};
  RETURN_IF_ERROR(second.Write(results[operation]));
  const auto was = static_cast<int32_t>(old);
  const bool holds[] = {was == other, was != other, was<other, was <= other, was> other,
                        was >= other};
  const int woken = WakeFutex(first, first_wakes);
  return woken + (holds[comparison] ? WakeFutex(second.address(), second_wakes) : 0);
}

long LockInheriting(Word word, Timeout timeout, bool only_try) {
  const auto self = static_cast<uint32_t>(CurrentThread().id);
  for (bool waited = false;; waited = true) {
    uint32_t value = 0;
    RETURN_IF_ERROR(word.Read(value));
    const uint32_t owner = value & kFutexOwner;
    if (owner == self) return waited ? 0 : -EDEADLK;
    if (owner == 0) {
      const uint32_t waiters = FirstWaiter(word.address()) != nullptr ? kFutexHasWaiters : 0;
      return word.Write(self | waiters | (value & kFutexOwnerDied));
    }
    if (FindThread(static_cast<int>(owner)) == nullptr) return -ESRCH;
    if (only_try) return -EAGAIN;
    RETURN_IF_ERROR(word.Write(value | kFutexHasWaiters));
    // musl repeats the call after EINTR.
    RETURN_IF_ERROR(Sleep(word.address(), kAnyFutexBit, timeout, PurposeOf(kWaitsForMutex)));
  }
}

// Hands the lock to the first waiter.
long UnlockInheriting(Word word) {
  uint32_t value = 0;
  RETURN_IF_ERROR(word.Read(value));
  if ((value & kFutexOwner) != static_cast<uint32_t>(CurrentThread().id)) return -EPERM;
  FutexWaiter* const next = FirstWaiter(word.address());
  if (next == nullptr) return word.Write(0);
  RETURN_IF_ERROR(word.Write(next->thread.id | kFutexHasWaiters));
  WakeWaiter(*next);
  return 0;
}

long Futex(Word word, int operation, int value, UserAddress time_or_count, Word second,
           uint32_t third) {
  const int command = operation & ~(kPrivate | kWallClock | kFutexPurposeMask);
  const bool chooses_clock = command == kWaitForBits || command == kLockInheritingWithClock;
  if ((operation & kWallClock) != 0 && !chooses_clock) return -ENOSYS;

  Timeout timeout;
  if (time_or_count != 0 && (chooses_clock || command == kWait || command == kLockInheriting)) {
    timeout.time = ReadTime(User<Timespec>(time_or_count));
    RETURN_IF_ERROR(timeout.time);
    if (command == kWait) timeout.time = AddTimes(host::Now(), timeout.time);
    timeout.on_wall_clock = command == kLockInheriting || (operation & kWallClock) != 0;
  }
  if (word.address() % sizeof(uint32_t) != 0) return -EINVAL;
  const uint32_t bits = command == kWaitForBits || command == kWakeBits ? third : kAnyFutexBit;
  if (bits == 0) return -EINVAL;
  const auto count = static_cast<int>(time_or_count);

  switch (command) {
    case kWait:
    case kWaitForBits:
      return Wait(word, value, bits, timeout, PurposeOf(operation));
    case kWake:
    case kWakeBits:
      // Linux wakes one waiter before it looks at the count.
      return WakeFutex(word.address(), std::max(value, 1), bits);
    case kCompareAndRequeue: {
      uint32_t present = 0;
      RETURN_IF_ERROR(word.Read(present));
      if (present != third) return -EAGAIN;
      [[fallthrough]];
    }
    case kRequeue:
      return Requeue(word.address(), value, count, second.address());
    case kWakeAndModify:
      return WakeAndModify(word.address(), std::max(value, 1), second, std::max(count, 1), third);
    case kLockInheriting:
    case kLockInheritingWithClock:
    case kTryLockInheriting:
      return LockInheriting(word, timeout, command == kTryLockInheriting);
    case kUnlockInheriting:
      return UnlockInheriting(word);
    default:
      return -ENOSYS;
  }
}

// A wait on the short path. Returns whether the futex was woken; if not, Futex decides what to do.
bool WaitWithoutLock(Word word, int operation, uint32_t expected, uint32_t bits) {
  uint32_t value = 0;
  if (bits == 0 || word.Read(value) < 0 || value != expected) return false;
  FutexWaiter waiter(word.address(), bits);
  futex_waiters.Add(waiter);
  current_task->purpose = PurposeOf(operation);
  return thread_hooks->sleep_without_lock(*current_task) && !waiter.linked();
}

long TryWithoutLock(long address, long operation, long value, long /*time*/, long /*second*/,
                    long third) {
  const long command = operation & ~(kPrivate | kFutexPurposeMask);
  if (command == kWake) return WakeFutex(address, std::max(static_cast<int>(value), 1));
  const uint32_t bits = command == kWait ? kAnyFutexBit : third;
  return WaitWithoutLock(Word(address), static_cast<int>(operation), value, bits) ? 0
                                                                                  : kLeftToDispatch;
}

long Succeed(const long*) { return 0; }

}  // namespace

void ReserveFutexWaiters(size_t count) { futex_waiters.Reserve(count); }

int WakeFutex(UserAddress address, int most, uint32_t bits) {
  int woken = 0;
  const FutexKey key = KeyOfFutex(address);
  for (FutexWaiter& waiter : BucketOf(key)) {
    if (woken == most) break;
    if (waiter.key != key || (waiter.bits & bits) == 0) continue;
    // On Linux these would have left the queue.
    if (!waiter.thread.task.stopped && !waiter.thread.task.killed) ++woken;
    WakeWaiter(waiter);
  }
  return woken;
}

// Waking, and waiting without a timeout, are all of a switch between two threads. The short path
// takes a quarter off its time.
extern "C" long __kernel_futex_time64(long address, long operation, long value, long time,
                                      long second, long third) {
  const long command = operation & ~(kPrivate | kFutexPurposeMask);
  const bool waits = (command == kWait || command == kWaitForBits) && time == 0;
  if (CanTakeShortPath() && address % sizeof(uint32_t) == 0 && (waits || command == kWake)) {
    const long result = is_traced ? RunTraced(Handle<TryWithoutLock>, "futex_time64", address,
                                              operation, value, time, second, third)
                                  : TryWithoutLock(address, operation, value, time, second, third);
    if (result != kLeftToDispatch) {
      return waits && current_task->interrupted ? Dispatch(0, 0, 0, 0, 0, 0, Succeed, nullptr)
                                                : result;
    }
  }
  return Dispatch(address, operation, value, time, second, third, Handle<Futex>, "futex_time64");
}

}  // namespace kernel
