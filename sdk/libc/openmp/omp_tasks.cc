// A task runs as soon as it is created, on the creating thread. That satisfies all its dependences.

#include <sched.h>

#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <utility>

#include "omp_member.h"

namespace backtab::openmp {
namespace {

// The start of clang's structure. The private variables follow it.
struct Task {
  void* shared_variables;
  int (*body)(int, Task*);
  int part;
  int (*destructors)(int, Task*);
};

constexpr int kIsFinal = 1 << 1;
constexpr int kHasDestructors = 1 << 3;

// It is stored before its task.
struct alignas(64) Header {
  size_t task_size;
  int flags;
  bool is_running;
  // An untied task has submitted itself, to go on with its next part.
  bool continues;
  bool was_in_final_task;
};

Header* HeaderOf(Task* task) { return reinterpret_cast<Header*>(task) - 1; }

Task* NewTask(int flags, size_t task_size, size_t shared_size) {
  task_size = (task_size + 7) & ~size_t{7};
  auto* const header = static_cast<Header*>(Allocate(sizeof(Header) + task_size + shared_size));
  header->task_size = task_size;
  header->flags = flags;
  auto* const task = reinterpret_cast<Task*>(header + 1);
  task->shared_variables = reinterpret_cast<char*>(task) + task_size;
  return task;
}

void Destroy(Task* task) {
  if (HeaderOf(task)->flags & kHasDestructors) task->destructors(0, task);
  std::free(HeaderOf(task));
}

void Begin(Task* task) {
  Header* const header = HeaderOf(task);
  header->is_running = true;
  header->was_in_final_task = Self().is_in_final_task;
  if (header->flags & kIsFinal) Self().is_in_final_task = true;
}

void Complete(Task* task) {
  while (std::exchange(HeaderOf(task)->continues, false)) task->body(0, task);
  Self().is_in_final_task = HeaderOf(task)->was_in_final_task;
  Destroy(task);
}

void Submit(Task* task) {
  HeaderOf(task)->continues = true;
  if (HeaderOf(task)->is_running) return;
  Begin(task);
  Complete(task);
}

using Duplicate = void (*)(Task* to, Task* from, int has_last_iteration);

// One task gets all iterations. Only a duplicate can learn that it has the last one.
void RunLoop(Task* pattern, Duplicate duplicate) {
  if (duplicate == nullptr) return Submit(pattern);
  const Header* const header = HeaderOf(pattern);
  Task* const task = NewTask(header->flags, header->task_size, 0);
  std::memcpy(task, pattern, header->task_size);
  duplicate(task, pattern, 1);
  Submit(task);
  Destroy(pattern);
}

}  // namespace

extern "C" {

void* __kmpc_omp_task_alloc(void*, int, int flags, size_t task_size, size_t shared_size,
                            int (*body)(int, Task*)) {
  Task* const task = NewTask(flags, task_size, shared_size);
  task->body = body;
  return task;
}

void* __kmpc_omp_target_task_alloc(void*, int, int flags, size_t task_size, size_t shared_size,
                                   int (*body)(int, Task*), int64_t) {
  return __kmpc_omp_task_alloc(nullptr, 0, flags, task_size, shared_size, body);
}

int __kmpc_omp_task(void*, int, void* task) {
  Submit(static_cast<Task*>(task));
  return 0;
}

int __kmpc_omp_task_with_deps(void*, int, void* task, int, void*, int, void*) {
  return __kmpc_omp_task(nullptr, 0, task);
}

// The caller runs the body between these two.
void __kmpc_omp_task_begin_if0(void*, int, void* task) { Begin(static_cast<Task*>(task)); }
void __kmpc_omp_task_complete_if0(void*, int, void* task) { Complete(static_cast<Task*>(task)); }

void __kmpc_taskloop(void*, int, void* task, int, void*, void*, int64_t, int, int, uint64_t,
                     void* duplicate) {
  RunLoop(static_cast<Task*>(task), reinterpret_cast<Duplicate>(duplicate));
}

int __kmpc_omp_taskyield(void*, int, int) { return sched_yield(); }
int __kmpc_omp_taskwait(void*, int) { return 0; }
void __kmpc_omp_wait_deps(void*, int, int, void*, int, void*) {}
void __kmpc_omp_taskwait_deps_51(void*, int, int, void*, int, void*, int) {}
void __kmpc_taskgroup(void*, int) {}
void __kmpc_end_taskgroup(void*, int) {}

// The tasks of a reduction run one after the other, so they use the original variable.
void* __kmpc_taskred_init(int, int, void*) { return nullptr; }
void* __kmpc_taskred_modifier_init(void*, int, int, int, void*) { return nullptr; }
void __kmpc_task_reduction_modifier_fini(void*, int, int) {}
void* __kmpc_task_reduction_get_th_data(int, void*, void* variable) { return variable; }

}  // extern "C"

}  // namespace backtab::openmp
