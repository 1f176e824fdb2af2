// musl's pthread_create and pthread_exit, for threads that can end only by returning.
//
// musl's pthread_exit is compiled as Release, which returns where it would make the call `exit`.
// A start function that returns thus costs no exception. The real pthread_exit unwinds to the start
// of the thread first, so that C++ destructors run before musl releases the thread.
#define _GNU_SOURCE
#include <setjmp.h>
#include <stddef.h>
#include <string.h>
#include <sys/mman.h>

#include "../jump/jump.h"
#include "affinity.h"
#include "cooperation.h"
#include "lock.h"
#include "stdio_impl.h"

__kernel_call __kernel_clone_thread, __kernel_mmap_stack;

// In programs with C++ exceptions: calls std::terminate if `run` throws.
weak void *backtab_run_terminating(void *(*run)(void *), void *argument);

// In programs that fork: the base of a stack (process/continuation.h).
weak void __run_forkable(void (*function)(void *), void *argument);

// In sdk/kernel/gate.
void backtab_guard_stack(char *low);

// The room below a stack for the kernel's frames, which are not checked.
enum { kReserve = 16 << 10 };

_Thread_local jmp_buf *__thread_start;

// Why a thread jumps to its start.
enum { kExited = 1, kRefused };

static void *MapStack(size_t size);
static void UnmapStack(void *stack, size_t size);
static int StartThread(int (*function)(void *), void *stack, int flags, void *argument, int *id,
                       void *thread_pointer, volatile int *exit_word, struct Affinity affinity);
static void Release(void *result);

#define __mmap(address, size, protection, flags, descriptor, offset) MapStack(size)
#define __mprotect(address, size, protection) 0
#define __munmap UnmapStack
#define __clone(...) StartThread(__VA_ARGS__, AFFINITY_IN(attr))
#define __pthread_exit Release
#define __pthread_tsd_run_dtors() (DestroyThreadLocals(), __pthread_tsd_run_dtors())
#define _Noreturn
// musl makes this call in an endless loop. A thread whose scheduling attributes were refused makes
// it too, and has never been in the list of threads.
#undef SYS_exit
#define SYS_exit                                                              \
  ({                                                                          \
    if (__thread_start && __pthread_self()->detach_state == DT_EXITED) break; \
    if (!__pthread_self()->next) longjmp(*__thread_start, kRefused);          \
    __NR_exit;                                                                \
  })
#include <src/thread/pthread_create.c>  // NOLINT(bugprone-suspicious-include)
#undef __pthread_exit
#undef _Noreturn

struct Mapping {
  void *base;
  size_t size;
};

// The stack that was released last, and that of the detached thread that ended last.
static struct Mapping spare, detached;

void __release_stack(void *base, size_t size) {
  const struct Mapping older = spare;
  spare = (struct Mapping){base, size};
  if (older.base) __syscall(SYS_munmap, older.base, older.size);
}

// Clearing a whole stack would take longer than all the rest. Only what musl keeps at its top must
// be zero.
static void *MapStack(size_t size) {
  if (size > SIZE_MAX - kReserve) return MAP_FAILED;
  unsigned long start = (unsigned long)spare.base;
  if (spare.size == size + kReserve) {
    spare = (struct Mapping){0};
  } else {
    start = __kernel_mmap_stack(0, (long)(size + kReserve), PROT_READ | PROT_WRITE, 0, 0, 0);
  }
  if (start > -4096UL) return MAP_FAILED;
  char *const stack = (char *)start + kReserve;
  const size_t top = libc.tls_size + __pthread_tsd_size;
  memset(stack + size - top, 0, top);
  return stack;
}

static void UnmapStack(void *stack, size_t size) {
  __release_stack((char *)stack - kReserve, size + kReserve);
}

// This lies on the new thread's stack.
struct Entry {
  int (*function)(void *);
  void *argument;
  char *stack_low;
};

static void *CallEntry(void *argument) {
  const struct Entry *const entry = argument;
  entry->function(entry->argument);
  return NULL;
}

static void RunThread(void *entry) {
  backtab_guard_stack(((const struct Entry *)entry)->stack_low);
  jmp_buf start;
  __thread_start = &start;
  switch (setjmp(start)) {
    case kExited:
      Release(__pthread_self()->result);
      break;
    case kRefused:
      break;
    default:
      if (backtab_run_terminating) {
        backtab_run_terminating(CallEntry, entry);
      } else {
        CallEntry(entry);
      }
  }
  __thread_start = NULL;
  // musl does not expect __unmapself to return, and has gone on to invite a join.
  const pthread_t self = __pthread_self();
  if (self->map_base && self->map_base == detached.base) self->detach_state = DT_DETACHED;
}

static void BeginThread(void *entry) {
  if (__run_forkable) {
    __run_forkable(RunThread, entry);
  } else {
    RunThread(entry);
  }
}

static int StartThread(int (*function)(void *), void *stack, int flags, void *argument, int *id,
                       void *thread_pointer, volatile int *exit_word, struct Affinity affinity) {
  (void)flags;
  const pthread_t thread = (pthread_t)thread_pointer - 1;
  struct Entry *const entry = (struct Entry *)(((uintptr_t)stack - sizeof *entry) & -16UL);
  char *low = (char *)thread->stack - thread->stack_size;
  // A stack that the program provides has to contain the reserve.
  if (!thread->map_base || low != (char *)thread->map_base + thread->guard_size) {
    low += thread->stack_size / 8 < kReserve ? thread->stack_size / 8 : kReserve;
  }
  if (thread->map_base) {
    thread->map_base -= kReserve;
    thread->map_size += kReserve;
  }
  *entry = (struct Entry){function, argument, low};
  const struct CloneArguments arguments = {.function = BeginThread,
                                           .argument = entry,
                                           .stack_low = (uintptr_t)low,
                                           .stack_top = (uintptr_t)entry,
                                           .thread_pointer = (uintptr_t)thread_pointer,
                                           .id_word = (uintptr_t)id,
                                           .exit_word = (uintptr_t)exit_word};
  // The thread inherits its processors, so that it has them whichever of the two runs first.
  const bool is_placed = !IsInherited(&affinity);
  if (is_placed) __swap_affinity(&affinity);
  const int result = __kernel_clone_thread((long)&arguments, 0, 0, 0, 0, 0);
  if (is_placed) __swap_affinity(&affinity);
  return result;
}

_Noreturn void __pthread_exit(void *result) {
  const pthread_t self = __pthread_self();
  if (__thread_start) {
    self->canceldisable = PTHREAD_CANCEL_DISABLE;
    self->cancelasync = 0;
    // The handlers' arguments may lie in the frames that are about to be unwound.
    while (self->cancelbuf) {
      const struct __ptcb handler = *self->cancelbuf;
      self->cancelbuf = handler.__next;
      handler.__f(handler.__x);
    }
    self->result = result;
    ((struct Jump *)*__thread_start)->runs_cleanups = true;
    longjmp(*__thread_start, kExited);
  }
  Release(result);
  __builtin_trap();
}

// A detached thread still needs its stack to return, so the next such thread releases it. musl
// calls this with the thread list locked, which the kernel unlocks when a thread has ended.
void __unmapself(void *base, size_t size) {
  if (detached.base) __release_stack(detached.base, detached.size);
  detached = (struct Mapping){base, size};
}
