// Starts a process in a function, on a stack of its own. posix_spawn and `clone` are built on this,
// so unlike fork they need no rewrite of the program.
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
};

static void Run(void *argument) {
  const struct Entry *const entry = argument;
  __syscall(SYS_exit_group, entry->function(entry->argument));
}

static void Begin(void *entry) {
  if (__run_forkable) __run_forkable(Run, entry);
  Run(entry);
}

int __clone(int (*function)(void *), void *stack, int flags, void *argument, ...) {
  char *const below = (char *)stack - sizeof(struct Entry);
  struct Entry *const entry = (struct Entry *)(below - (uintptr_t)below % 16);
  *entry = (struct Entry){function, argument};
  const struct ProcessArguments arguments = {.function = (uintptr_t)Begin,
                                             .argument = (uintptr_t)entry,
                                             .stack_pointer = (uintptr_t)entry,
                                             .thread_pointer = __get_tp()};
  return (int)__kernel_clone_process(flags, (long)&arguments, 0, 0, 0, 0);
}
