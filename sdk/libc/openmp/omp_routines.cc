// The routines of <omp.h>.

#include <pthread.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <climits>

#include "omp_member.h"

namespace {

using backtab::openmp::Member;
using backtab::openmp::Self;

const Member* AtLevel(int level) {
  const Member* member = &Self();
  while (member != nullptr && member->level != level) member = member->outer;
  return member;
}

pthread_mutex_t* MutexOf(omp_lock_t* lock) {
  static_assert(sizeof *lock >= sizeof(pthread_mutex_t));
  return reinterpret_cast<pthread_mutex_t*>(lock);
}

double Seconds(int (*query)(clockid_t, timespec*)) {
  timespec time = {};
  query(CLOCK_MONOTONIC, &time);
  return static_cast<double>(time.tv_sec) + time.tv_nsec / 1e9;
}

}  // namespace

void omp_set_num_threads(int count) { Self().max_threads = std::max(count, 1); }
int omp_get_num_threads() { return Self().team_size; }
int omp_get_max_threads() { return Self().max_threads; }
int omp_get_thread_num() { return Self().number; }
int omp_get_num_procs() { return sysconf(_SC_NPROCESSORS_ONLN); }
int omp_get_thread_limit() { return INT_MAX; }
int omp_in_parallel() { return Self().active_level > 0; }
int omp_in_final() { return Self().is_in_final_task; }
void omp_set_dynamic(int is_dynamic) { Self().is_dynamic = is_dynamic != 0; }
int omp_get_dynamic() { return Self().is_dynamic; }
void omp_set_nested(int is_nested) { Self().max_active_levels = is_nested ? INT_MAX : 1; }
int omp_get_nested() { return Self().max_active_levels > 1; }
int omp_get_max_active_levels() { return Self().max_active_levels; }
int omp_get_supported_active_levels() { return INT_MAX; }
int omp_get_level() { return Self().level; }
int omp_get_active_level() { return Self().active_level; }

void omp_set_max_active_levels(int count) {
  if (count >= 0) Self().max_active_levels = count;
}

int omp_get_ancestor_thread_num(int level) {
  const Member* const member = AtLevel(level);
  return member == nullptr ? -1 : member->number;
}

int omp_get_team_size(int level) {
  const Member* const member = AtLevel(level);
  return member == nullptr ? -1 : member->team_size;
}

void omp_set_schedule(omp_sched_t kind, int chunk_size) {
  Self().schedule = kind;
  Self().chunk_size = chunk_size;
}

void omp_get_schedule(omp_sched_t* kind, int* chunk_size) {
  *kind = Self().schedule;
  *chunk_size = Self().chunk_size;
}

// Idle threads cost no time, and a child process starts its own.
int omp_pause_resource_all(omp_pause_resource_t) { return 0; }

int omp_get_cancellation() { return 0; }
int omp_get_max_task_priority() { return 0; }
omp_proc_bind_t omp_get_proc_bind() { return omp_proc_bind_false; }
int omp_get_num_places() { return 0; }
int omp_get_place_num() { return -1; }
int omp_get_num_devices() { return 0; }
int omp_get_default_device() { return 0; }
int omp_get_initial_device() { return 0; }
int omp_is_initial_device() { return 1; }
int omp_get_num_teams() { return 1; }
int omp_get_team_num() { return 0; }

void omp_init_lock(omp_lock_t* lock) { pthread_mutex_init(MutexOf(lock), nullptr); }
void omp_init_lock_with_hint(omp_lock_t* lock, omp_sync_hint_t) { omp_init_lock(lock); }
void omp_destroy_lock(omp_lock_t* lock) { pthread_mutex_destroy(MutexOf(lock)); }
void omp_set_lock(omp_lock_t* lock) { pthread_mutex_lock(MutexOf(lock)); }
void omp_unset_lock(omp_lock_t* lock) { pthread_mutex_unlock(MutexOf(lock)); }
int omp_test_lock(omp_lock_t* lock) { return pthread_mutex_trylock(MutexOf(lock)) == 0; }

void omp_init_nest_lock(omp_nest_lock_t* lock) {
  *MutexOf(&lock->__lock) = backtab::openmp::kRecursiveMutex;
  lock->__depth = 0;
}

void omp_init_nest_lock_with_hint(omp_nest_lock_t* lock, omp_sync_hint_t) {
  omp_init_nest_lock(lock);
}

void omp_destroy_nest_lock(omp_nest_lock_t* lock) { omp_destroy_lock(&lock->__lock); }

void omp_set_nest_lock(omp_nest_lock_t* lock) {
  omp_set_lock(&lock->__lock);
  ++lock->__depth;
}

void omp_unset_nest_lock(omp_nest_lock_t* lock) {
  --lock->__depth;
  omp_unset_lock(&lock->__lock);
}

int omp_test_nest_lock(omp_nest_lock_t* lock) {
  return omp_test_lock(&lock->__lock) ? ++lock->__depth : 0;
}

double omp_get_wtime() { return Seconds(clock_gettime); }
double omp_get_wtick() { return Seconds(clock_getres); }
