#define _GNU_SOURCE
#include "continuation.h"

#include <errno.h>
#include <signal.h>
#include <stdint.h>

#include "pthread_impl.h"

// The driver finds these by name. `weak` keeps the compiler from inlining them and from drawing
// conclusions from their bodies.
#define KNOWN_TO_DRIVER hidden weak

// The driver replaces the bodies of the next three.

// Starts unwinding, with the frames going between `limit` and `top`. Returns once it is rewound.
KNOWN_TO_DRIVER long __unwind_stack(uintptr_t top, uintptr_t limit) {
  (void)top, (void)limit;
  return -ENOSYS;
}

// Ends unwinding. Returns the frames, or null if the last call has returned normally.
KNOWN_TO_DRIVER const void *__take_frames(void) { return NULL; }

// Rewinds, makes __unwind_stack return `result`, and returns when the outermost frame does.
KNOWN_TO_DRIVER void __rewind_stack(const void *frames, long result) { (void)frames, (void)result; }

// How much of the engine's stack is in use (kernel/gate/stack_chain.h); zero at a base.
enum { kWindowWords = 12 };
extern _Thread_local volatile uintptr_t backtab_stack_windows[kWindowWords];

enum { kActionStackSize = 2048, kStackAlignment = 16, kLargestReserve = 16 << 10 };

// What __with_continuation hands to the base, and what the action hands back. No other thread runs
// in between.
static struct {
  long (*action)(struct Continuation *, void *);
  void *argument;
  void *stack_pointer;
  void (*start)(void *);
} request;

static void *StackPointer(void) {
  void *pointer;
  __asm__ volatile(".globaltype __stack_pointer, i32\nglobal.get __stack_pointer\nlocal.set %0"
                   : "=r"(pointer));
  return pointer;
}

// The driver checks for overflow only in functions that also read the stack pointer.
__attribute__((noinline)) static void SetStackPointer(const void *pointer) {
  __asm__ volatile(".globaltype __stack_pointer, i32\nlocal.get %0\nglobal.set __stack_pointer"
                   :
                   : "r"(pointer)
                   : "memory");
}

// In programs that switch contexts (context/switch.c).
weak uintptr_t __context_stack_low(uintptr_t pointer);

// The lowest usable address of the stack that `pointer` is in, or `pointer` for an unknown stack.
__attribute__((noinline)) static uintptr_t StackLimit(uintptr_t pointer) {
  // The alternate stack comes first, because it may be an array on one of the others.
  stack_t alternate;
  if (sigaltstack(NULL, &alternate) == 0 &&
      pointer - (uintptr_t)alternate.ss_sp < alternate.ss_size) {
    return (uintptr_t)alternate.ss_sp;
  }
  const uintptr_t context_low = __context_stack_low ? __context_stack_low(pointer) : 0;
  if (context_low) return context_low;
  const pthread_t self = __pthread_self();
  const uintptr_t low = (uintptr_t)self->stack - self->stack_size;
  if (pointer - low < self->stack_size) {
    // pthread_create may have taken this much as a reserve.
    return low + (self->stack_size / 8 < kLargestReserve ? self->stack_size / 8 : kLargestReserve);
  }
  extern char __stack_low[], __stack_high[];
  const uintptr_t main_low = (uintptr_t)__stack_low;
  return pointer - main_low < (uintptr_t)__stack_high - main_low ? main_low : pointer;
}

// A barrier: unwinding from within the action turns around here. Returns the frames to rewind in
// the upper half and the action's result in the lower, because the caller has no frame in memory.
KNOWN_TO_DRIVER uint64_t __run_action(const void *frames) {
  struct Continuation continuation = {.stack_pointer = request.stack_pointer,
                                      .thread_pointer = __builtin_wasm_tls_base(),
                                      .frames = frames,
                                      .size = (uintptr_t)request.stack_pointer - (uintptr_t)frames};
  const unsigned long result = request.action(&continuation, request.argument);
  request.stack_pointer = continuation.stack_pointer;
  request.start = continuation.start;
  return (uint64_t)(uintptr_t)continuation.frames << 32 | result;
}

// The driver leaves this function as it is, so unwinding ends here.
KNOWN_TO_DRIVER void __call_from_base(void (*function)(void *), void *argument) {
  function(argument);
}

// Runs actions until the base's function returns. Neither this function nor its callers may have a
// frame in memory: in a child, that would lie within the frames of the parent.
static void ServeActions(void) {
  for (const void *frames; (frames = __take_frames());) {
    SetStackPointer((const void *)((uintptr_t)frames & -kStackAlignment));
    const uint64_t outcome = __run_action(frames);
    SetStackPointer(request.stack_pointer);
    if (request.start) {
      __call_from_base(request.start, (void *)(uintptr_t)outcome);
    } else {
      __rewind_stack((const void *)(uintptr_t)(outcome >> 32), (long)outcome);
    }
  }
}

// The driver leaves this function as it is, so unwinding ends here.
void __run_forkable(void (*function)(void *), void *argument) {
  function(argument);
  ServeActions();
}

long __with_continuation(long (*action)(struct Continuation *, void *), void *argument) {
  void *const top = StackPointer();
  const uintptr_t limit = StackLimit((uintptr_t)top - 1) + kActionStackSize + kStackAlignment;
  if ((uintptr_t)top <= limit) return -ENOMEM;
  request.action = action;
  request.argument = argument;
  request.stack_pointer = top;
  // Unrolled, so that the array becomes locals: the child of vfork overwrites this frame in memory.
  uintptr_t windows[kWindowWords];
#pragma unroll
  for (int i = 0; i < kWindowWords; ++i) {
    windows[i] = backtab_stack_windows[i];
    backtab_stack_windows[i] = 0;
  }
  const long result = __unwind_stack((uintptr_t)top, limit);
#pragma unroll
  for (int i = 0; i < kWindowWords; ++i) backtab_stack_windows[i] = windows[i];
  return result;
}

void __resume_continuation(const struct Continuation *continuation, long result) {
  __set_thread_area(continuation->thread_pointer);
  SetStackPointer(continuation->stack_pointer);
  __rewind_stack(continuation->frames, result);
  ServeActions();
}
