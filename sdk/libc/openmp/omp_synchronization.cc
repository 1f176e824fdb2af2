// Barriers, critical sections, reductions, and the constructs that one thread of a team executes.

#include <pthread.h>
#include <sched.h>

#include "omp_member.h"

namespace backtab::openmp {
namespace {

// All critical sections share it. For WebAssembly, clang gives each file its own lock of a name.
pthread_mutex_t exclusion = kRecursiveMutex;

// Tells a thread to add its private copies to the result without atomic operations.
constexpr int kReduceUnderLock = 1;

}  // namespace

extern "C" {

void __kmpc_barrier(void*, int) { Barrier(); }

// Cancellation is off, as it is by default.
int __kmpc_cancel(void*, int, int) { return 0; }
int __kmpc_cancellationpoint(void*, int, int) { return 0; }
int __kmpc_cancel_barrier(void*, int) {
  Barrier();
  return 0;
}

// A thread may be waiting for another in a loop.
void __kmpc_flush(void*) {
  if (Self().active_level > 0) sched_yield();
}

void __kmpc_critical(void*, int, void*) { pthread_mutex_lock(&exclusion); }
void __kmpc_critical_with_hint(void*, int, void*, unsigned) { pthread_mutex_lock(&exclusion); }
void __kmpc_end_critical(void*, int, void*) { pthread_mutex_unlock(&exclusion); }

int __kmpc_master(void*, int) { return Self().number == 0; }
void __kmpc_end_master(void*, int) {}
int __kmpc_masked(void*, int, int number) { return Self().number == number; }
void __kmpc_end_masked(void*, int) {}
int __kmpc_single(void*, int) { return Self().number == 0; }
void __kmpc_end_single(void*, int) {}

void __kmpc_copyprivate(void*, int, size_t, void* variables, void (*copy)(void* to, void* from),
                        int is_source) {
  Team* const team = Self().team;
  if (team == nullptr) return;
  if (is_source) team->copied = variables;
  Barrier();
  if (!is_source) copy(variables, team->copied);
  Barrier();
}

int __kmpc_reduce_nowait(void*, int, int, size_t, void*, void*, void*) {
  if (Team* const team = Self().team) pthread_mutex_lock(&team->reduction);
  return kReduceUnderLock;
}

void __kmpc_end_reduce_nowait(void*, int, void*) {
  if (Team* const team = Self().team) pthread_mutex_unlock(&team->reduction);
}

int __kmpc_reduce(void*, int, int, size_t, void*, void*, void*) {
  return __kmpc_reduce_nowait(nullptr, 0, 0, 0, nullptr, nullptr, nullptr);
}

void __kmpc_end_reduce(void*, int, void*) {
  __kmpc_end_reduce_nowait(nullptr, 0, nullptr);
  Barrier();
}

}  // extern "C"

}  // namespace backtab::openmp
