// Futexes: queues of threads by a word in a program's memory. The word decides whether a futex
// is private or shared, and all threads have one priority, so each queue is first in, first out.

#ifndef BACKTAB_KERNEL_THREAD_FUTEX_H_
#define BACKTAB_KERNEL_THREAD_FUTEX_H_

#include <cstdint>

#include "base/user_memory.h"
#include "thread/thread.h"

namespace kernel {

// The bits of a robust or priority-inheriting futex.
inline constexpr uint32_t kFutexHasWaiters = 0x8000'0000;
inline constexpr uint32_t kFutexOwnerDied = 0x4000'0000;
inline constexpr uint32_t kFutexOwner = 0x3fff'ffff;

inline constexpr uint32_t kAnyFutexBit = ~uint32_t{0};

// Wakes at most `most` of the waiters that have one of the bits, and returns how many it woke.
int WakeFutex(UserAddress address, int most, uint32_t bits = kAnyFutexBit);

// Marks the futexes in an exiting thread's robust list as abandoned, and wakes a waiter of each.
void ReleaseRobustFutexes(const Thread& thread);

// Keeps futexes fast while this many threads wait.
void ReserveFutexWaiters(size_t count);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_THREAD_FUTEX_H_
