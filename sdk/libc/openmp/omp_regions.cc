// Parallel regions, and the threads that execute them.

#include <pthread.h>
#include <semaphore.h>

#include <algorithm>
#include <array>
#include <cstdarg>
#include <cstdio>
#include <cstdlib>
#include <new>
#include <utility>

#include "omp_member.h"

namespace backtab::openmp {
namespace {

// WebAssembly needs a call of the exact type for each number of variables that a region shares.
constexpr int kMostVariables = 128;

using AnyFunction = void (*)();

struct Region {
  AnyFunction body = nullptr;
  int variable_count = 0;
  void* variables[kMostVariables];
  // The first thread's part.
  Member first;
  sem_t finished;
};

// It serves one thread, with the same number each time, so that threadprivate variables persist.
struct Worker {
  Worker* next;
  sem_t started;
  // Null tells it to end.
  Region* region;
  int number;
};

constinit thread_local Member outermost;
constinit thread_local Member* innermost = nullptr;
// From a num_threads clause, for the next region.
constinit thread_local int requested_threads = 0;
// Has a thread's list of idle workers.
pthread_key_t idle_workers;

[[noreturn]] void Fail(const char* message) {
  std::fprintf(stderr, "OpenMP: %s\n", message);
  std::abort();
}

template <size_t>
using Variable = void*;

template <size_t... kIndexes>
void Call(const Region& region, std::index_sequence<kIndexes...>) {
  int unused_id = 0;
  reinterpret_cast<void (*)(int*, int*, Variable<kIndexes>...)>(region.body)(
      &unused_id, &unused_id, region.variables[kIndexes]...);
}

template <size_t... kCounts>
constexpr auto CallsFor(std::index_sequence<kCounts...>) {
  return std::array<void (*)(const Region&), sizeof...(kCounts)>{
      [](const Region& region) { Call(region, std::make_index_sequence<kCounts>()); }...};
}

void Execute(const Region& region, int number) {
  static constexpr auto kCalls = CallsFor(std::make_index_sequence<kMostVariables + 1>());
  Member member = region.first;
  member.number = number;
  Member* const before = std::exchange(innermost, &member);
  kCalls[region.variable_count](region);
  innermost = before;
}

// A signal interrupts sem_wait.
void Wait(sem_t* semaphore) {
  while (sem_wait(semaphore) != 0) continue;
}

void* Work(void* argument) {
  auto* const worker = static_cast<Worker*>(argument);
  for (Wait(&worker->started); worker->region != nullptr; Wait(&worker->started)) {
    Execute(*worker->region, worker->number);
    sem_post(&worker->region->finished);
  }
  std::free(worker);
  return nullptr;
}

Worker* StartWorker() {
  auto* const worker = static_cast<Worker*>(Allocate(sizeof(Worker)));
  sem_init(&worker->started, 0, 0);
  pthread_t thread;
  if (pthread_create(&thread, nullptr, Work, worker) != 0)
    Fail("a thread could not be started; ask for fewer threads");
  pthread_detach(thread);
  return worker;
}

void EndWorkers(void* list) {
  for (auto* worker = static_cast<Worker*>(list); worker != nullptr;) {
    worker->region = nullptr;
    sem_post(&std::exchange(worker, worker->next)->started);
  }
}

void ExecuteInTeam(Region* region) {
  static pthread_once_t once = PTHREAD_ONCE_INIT;
  pthread_once(&once, [] {
    if (pthread_key_create(&idle_workers, EndWorkers) != 0) Fail("all pthread keys are in use");
    pthread_atfork(nullptr, nullptr, [] { pthread_setspecific(idle_workers, nullptr); });
  });
  const int size = region->first.team_size;
  Team team = {};
  pthread_barrier_init(&team.barrier, nullptr, size);
  region->first.team = &team;
  sem_init(&region->finished, 0, 0);

  auto* taken = static_cast<Worker*>(pthread_getspecific(idle_workers));
  Worker** link = &taken;
  for (int number = 1; number < size; ++number, link = &(*link)->next) {
    if (*link == nullptr) *link = StartWorker();
    (*link)->region = region;
    (*link)->number = number;
    sem_post(&(*link)->started);
  }
  // An inner region takes the others.
  pthread_setspecific(idle_workers, *link);
  Execute(*region, 0);
  for (int number = 1; number < size; ++number) Wait(&region->finished);
  *link = static_cast<Worker*>(pthread_getspecific(idle_workers));
  pthread_setspecific(idle_workers, taken);
  pthread_barrier_destroy(&team.barrier);
}

// The first thread's part in a new region.
Member Inner(int team_size) {
  Member inner = Self();
  inner.outer = &Self();
  inner.team = nullptr;
  inner.number = 0;
  inner.team_size = team_size;
  inner.is_in_final_task = false;
  ++inner.level;
  if (team_size > 1) ++inner.active_level;
  return inner;
}

void TakeVariables(AnyFunction body, int count, va_list variables, Region* region) {
  if (count > kMostVariables)
    Fail("a parallel region uses more than 128 outer variables; put some into a struct");
  region->body = body;
  region->variable_count = count;
  for (int i = 0; i < count; ++i) region->variables[i] = va_arg(variables, void*);
}

}  // namespace

Member& Self() {
  if (innermost != nullptr) return *innermost;
  if (outermost.max_threads == 0) {
    const char* const setting = std::getenv("OMP_NUM_THREADS");
    outermost.max_threads =
        setting == nullptr ? 1 : std::max(1L, std::strtol(setting, nullptr, 10));
  }
  return outermost;
}

void Barrier() {
  if (Team* const team = Self().team) pthread_barrier_wait(&team->barrier);
}

void* Allocate(size_t size) {
  // The private copies in a task may need the alignment of a cache line.
  constexpr size_t kAlignment = 64;
  void* const memory = std::aligned_alloc(kAlignment, (size + kAlignment - 1) & -kAlignment);
  if (memory == nullptr) Fail("out of memory");
  return __builtin_memset(memory, 0, size);
}

extern "C" {

int __kmpc_global_thread_num(void*) { return 0; }

void __kmpc_push_num_threads(void*, int, int count) { requested_threads = count; }
void __kmpc_push_proc_bind(void*, int, int) {}
void __kmpc_push_num_teams(void*, int, int, int) {}

void __kmpc_fork_call(void*, int count, AnyFunction body, ...) {
  Region region;
  va_list variables;
  va_start(variables, body);
  TakeVariables(body, count, variables, &region);
  va_end(variables);
  const Member& self = Self();
  const int requested = std::exchange(requested_threads, 0);
  const bool is_serial = self.is_dynamic || self.active_level >= self.max_active_levels;
  region.first = Inner(is_serial ? 1 : requested > 0 ? requested : self.max_threads);
  if (region.first.team_size > 1) return ExecuteInTeam(&region);
  Execute(region, 0);
}

void __kmpc_fork_teams(void*, int count, AnyFunction body, ...) {
  Region region;
  va_list variables;
  va_start(variables, body);
  TakeVariables(body, count, variables, &region);
  va_end(variables);
  region.first = Self();
  Execute(region, 0);
}

// These surround a region whose `if` clause is false.
void __kmpc_serialized_parallel(void*, int) {
  requested_threads = 0;
  innermost = new (Allocate(sizeof(Member))) Member(Inner(1));
}

void __kmpc_end_serialized_parallel(void*, int) {
  std::free(std::exchange(innermost, innermost->outer));
}

}  // extern "C"

}  // namespace backtab::openmp
