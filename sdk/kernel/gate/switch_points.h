// The points at which the simulator can switch threads (docs/internals/scheduling.md).
//
// The simulator replaces a function in the table of each instance, and is then asked at each point
// whether the thread should yield. In any other host, a point only tests a variable.
// shim/src/sim/threads/points.ts is the other end. This header is C and C++.

#ifndef BACKTAB_KERNEL_GATE_SWITCH_POINTS_H_
#define BACKTAB_KERNEL_GATE_SWITCH_POINTS_H_

#include <stdbool.h>
#include <stdint.h>

// A site is a number that tells a point from the others of its kind, above these bits. Programs and
// the simulator may be of different releases, so the values never change.
enum {
  // The rewriter inserts these with -fsimulation.
  kPointAtRead,
  kPointAtWrite,
  kPointAtAtomic,
  kPointAtLibraryCall,
  // Any program with threads has these.
  kPointAtLock,
  kPointAtPoll,
  kPointBeforeSystemCall,
  kPointAfterSystemCall,
  kPointKindBits = 3,
};

// What the C library reports about a lock. An attempt has a site of the kind kPointAtLock for each
// lock. Each of the others is the number of one site of the kind kPointAtPoll.
enum LockEvent {
  kLockAttempt,
  kMutexTaken,
  kMutexReleased,
  kConditionWait,
  kSpuriousWakeUp,  // happens if the thread yields
  kExit,            // is about to lock the streams for good, and to end other threads
};

#ifdef __cplusplus
extern "C" {
#endif

extern bool backtab_is_simulated;

// Returns whether the thread has yielded. Call it only if backtab_is_simulated. It is weak, because
// programs without threads lack it.
__attribute__((__weak__)) bool backtab_point_at_lock(enum LockEvent event, uintptr_t lock);

#ifdef __cplusplus
}

namespace kernel::gate {

// Differs from run to run, so that a hash of a site has other collisions in each.
extern constinit uint32_t site_salt;

// Null unless the kernel is simulated and has threads. Call it without the kernel lock.
inline void (*point_at_system_call)(const char* name, uint32_t kind) = nullptr;

// Reports a point to the simulator, and returns whether the thread should yield.
bool ShouldYield(uint32_t site, uintptr_t address);

// Yields from the program's code, unless the kernel has called that. In gate/preemption.cc.
void YieldFromProgram();

}  // namespace kernel::gate
#endif

#endif  // BACKTAB_KERNEL_GATE_SWITCH_POINTS_H_
