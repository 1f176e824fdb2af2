// What the files of this folder share. Most of them compile a file of musl with a few of its names
// redefined, because threads here take turns on one processor.

#ifndef BACKTAB_LIBC_THREAD_COOPERATION_H_
#define BACKTAB_LIBC_THREAD_COOPERATION_H_

#include <setjmp.h>

#include "../../kernel/gate/switch_points.h"
#include "../../kernel/thread/interface.h"
#include "pthread_impl.h"

// musl spins for a while before each wait, in a loop around this macro. Nothing can change
// meanwhile.
#undef a_spin
#define a_spin() break

// A file that defines WAIT_PURPOSE names its waits in the report of a deadlock.
#ifdef WAIT_PURPOSE
#define __wait(word, waiters, value, private) __wait(word, waiters, value, (private) | WAIT_PURPOSE)
#define __timedwait(word, value, clock, time, private) \
  __timedwait(word, value, clock, time, (private) | WAIT_PURPOSE)
#define __timedwait_cp(word, value, clock, time, private) \
  __timedwait_cp(word, value, clock, time, (private) | WAIT_PURPOSE)
#endif

// The deadline of the thread's present call of pthread_cond_clockwait or a relative. A wait for the
// timespec at this address is on this clock, whichever musl names.
struct ClockedDeadline {
  struct timespec time;
  clockid_t clock;
};
extern hidden _Thread_local struct ClockedDeadline __clocked_deadline;

// Where the thread began; null in the main thread.
extern hidden _Thread_local jmp_buf *__thread_start;

// Unmaps the stack of a thread that has ended, or keeps it for the next one.
hidden void __release_stack(void *base, size_t size);

// Set when the first thread_local object with a destructor is constructed (exit.c).
extern hidden void (*__thread_local_destructor)(void);

static inline void DestroyThreadLocals(void) {
  if (__thread_local_destructor) __thread_local_destructor();
}

// Words of a read-write lock that musl does not use: the thread that last locked it for writing,
// whether it prefers writers, and if so, how many of them wait.
#define _rw_writer __u.__i[3]
#define _rw_prefers_writers __u.__i[4]
#define _rw_waiting_writers __u.__vi[5]

static inline int IsWriter(const pthread_rwlock_t *lock) {
  return (lock->_rw_lock & INT_MAX) == INT_MAX && lock->_rw_writer == __pthread_self()->tid;
}

enum { kTurnLength = 1024 };
extern hidden int __turn_used;
hidden void __end_turn(void);

// Returns whether the simulator has made the thread yield.
static inline bool TellSimulator(enum LockEvent event, const volatile void *lock) {
  return backtab_is_simulated && backtab_point_at_lock(event, (uintptr_t)lock);
}

// Counts an attempt to take a lock. A loop that polls under a lock, or tries one again and again,
// would otherwise keep the thread that it waits for from running.
static inline void UseTurn(const volatile void *lock, int cost) {
  TellSimulator(kLockAttempt, lock);
  __turn_used += cost;
  if (__turn_used >= kTurnLength) __end_turn();
}

// The same for a lock with waiters. One that has been woken gets the lock only if it runs while the
// lock is free, so taking it ahead of that thread counts more.
static inline void UseTurnForLock(const volatile void *lock, int state, int waiters) {
  UseTurn(lock, waiters && !state ? kTurnLength / 4 : 1);
}

#endif  // BACKTAB_LIBC_THREAD_COOPERATION_H_
