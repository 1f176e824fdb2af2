// What OpenMP knows of the calling thread. README.md has the design.

#ifndef BACKTAB_SDK_LIBC_OPENMP_OMP_MEMBER_H_
#define BACKTAB_SDK_LIBC_OPENMP_OMP_MEMBER_H_

#include <pthread.h>

#include <cstddef>

#include "include/omp.h"

namespace backtab::openmp {

// musl keeps the type in the first word.
inline constexpr pthread_mutex_t kRecursiveMutex = {{{PTHREAD_MUTEX_RECURSIVE}}};

// The threads of a parallel region, if it has several.
struct Team {
  pthread_barrier_t barrier;
  pthread_mutex_t reduction;
  // The variables of a copyprivate clause.
  void* copied;
};

// A thread's part in one parallel region, or outside all of them.
struct Member {
  Member* outer = nullptr;
  Team* team = nullptr;
  int number = 0;
  int team_size = 1;
  int level = 0;
  int active_level = 0;
  // What the routines set. An inner region inherits it.
  int max_threads = 0;
  int max_active_levels = 1;
  bool is_dynamic = false;
  omp_sched_t schedule = omp_sched_static;
  int chunk_size = 0;
  bool is_in_final_task = false;
};

// The calling thread's innermost one.
Member& Self();

// Waits for the other threads of the team.
void Barrier();

// Zeroed memory. The compiler's calls cannot fail, so this ends the program if there is none.
void* Allocate(size_t size);

}  // namespace backtab::openmp

#endif  // BACKTAB_SDK_LIBC_OPENMP_OMP_MEMBER_H_
