// Captures a thread's WebAssembly stack, and resumes it any number of times. fork, vfork and
// swapcontext are built on this. The compiler driver's rewrite (sdk/rewrite/continuations.h) does
// most of the work.

#ifndef BACKTAB_LIBC_PROCESS_CONTINUATION_H_
#define BACKTAB_LIBC_PROCESS_CONTINUATION_H_

#include <stddef.h>

struct Continuation {
  // The values of __stack_pointer and __tls_base in __with_continuation.
  void *stack_pointer;
  void *thread_pointer;
  // The saved frames, which begin with that of the base's function. They contain no pointer to
  // themselves and are only read, so they can be copied and resumed from anywhere. At first they
  // lie just below `stack_pointer`, where the resumed code overwrites them.
  const void *frames;
  size_t size;
  // Null at first.
  void (*start)(void *);
};

// Calls `function` as the base of a stack that can be captured. Neither an exception nor longjmp
// may leave it.
void __run_forkable(void (*function)(void *), void *argument);

// Unwinds to the base, calls `action` there, rewinds, and returns the result of `action`.
//
// `action` runs on the stack below the saved frames, with at least 2 KiB of room. It must return,
// so signal handlers, which may call longjmp, have to be blocked. Afterwards the thread goes on
// with the `stack_pointer` and the `frames` of its first argument, which may now be those of
// another stack. If it has set `start`, that is called with the result instead. An action that lets
// a child overwrite the stack, as for vfork, copies the frames first and stores all of that last.
//
// Without calling `action`, this returns -ENOMEM if the frames do not fit on the stack, and -EAGAIN
// if there is no base or a frame cannot be captured, such as that of another action.
long __with_continuation(long (*action)(struct Continuation *, void *), void *argument);

// The base of a new WebAssembly stack, in the same memory or a copy. Sets the stack pointer and the
// thread pointer and rewinds, so that __with_continuation returns `result`. It uses no stack before
// that, and returns when the function of the original base does.
void __resume_continuation(const struct Continuation *continuation, long result);

#endif  // BACKTAB_LIBC_PROCESS_CONTINUATION_H_
