// Starts a process in a function, on a stack of its own. posix_spawn and `clone` are built on this,
// so unlike fork they need no rewrite of the program.
#define _GNU_SOURCE
#include <sched.h>
#include <stdarg.h>
#include <stdint.h>

#include "../../kernel/gate/interface.h"
#include "pthread_impl.h"

__kernel_call __kernel_clone_process;

// In programs that fork: the base of a stack (continuation.h).
weak void __run_forkable(void (*function)(void *), void *argument);

// This lies on the child's stack.
struct Entry {
  int (*function)(void *);
  void *argument;
  pid_t *own_id;
};

static void Run(void *argument) {
  const struct Entry *const entry = argument;
  if (entry->own_id) *entry->own_id = (pid_t)__syscall(SYS_gettid);
  __syscall(SYS_exit_group, entry->function(entry->argument));
}

static void Begin(void *entry) {
  if (__run_forkable) __run_forkable(Run, entry);
  Run(entry);
}

int __clone(int (*function)(void *), void *stack, int flags, void *argument, ...) {
  va_list list;
  va_start(list, argument);
  const int id_flags = flags & (CLONE_PARENT_SETTID | CLONE_CHILD_SETTID);
  pid_t *const parent_id = id_flags ? va_arg(list, pid_t *) : NULL;
  if (id_flags) va_arg(list, void *);  // the thread pointer
  pid_t *const child_id = flags & CLONE_CHILD_SETTID ? va_arg(list, pid_t *) : NULL;
  va_end(list);
  char *const below = (char *)stack - sizeof(struct Entry);
  struct Entry *const entry = (struct Entry *)(below - (uintptr_t)below % 16);
  *entry = (struct Entry){function, argument, child_id};
  const struct ProcessArguments arguments = {.function = (uintptr_t)Begin,
                                             .argument = (uintptr_t)entry,
                                             .stack_pointer = (uintptr_t)entry,
                                             .thread_pointer = __get_tp()};
  const int child = (int)__kernel_clone_process(flags & ~id_flags, (long)&arguments, 0, 0, 0, 0);
  if (child > 0 && (flags & CLONE_PARENT_SETTID) && parent_id) *parent_id = child;
  return child;
}
