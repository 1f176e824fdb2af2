// What a jmp_buf holds.
#include <features.h>
#include <setjmp.h>
#include <stdbool.h>
#include <stdint.h>

// What the exception of a jump points to; clang's code reads it.
struct Thrown {
  void *buffer;
  int value;
};

struct Jump {
  void *invocation;
  // Which setjmp of the function it was; never 0.
  uint32_t label;
  struct Thrown thrown;
  // Restores the signal mask; null if none was saved.
  void (*restore)(jmp_buf);
  // The value of __context_stack in setjmp.
  struct ContextStack *stack;
  // Whether the jump runs destructors, as the end of a thread does.
  bool runs_cleanups;
};
_Static_assert(sizeof(struct Jump) <= sizeof(__jmp_buf), "jmp_buf is too small");

// Passes `restore` from __prepare_sigsetjmp to the setjmp that directly follows it.
extern hidden void (*__next_jump_restore)(jmp_buf);

// These are null until the thread, or the program, first switches contexts (context/switch.c): the
// present stack, and the way to that of a jump, which returns if they are the same.
extern hidden _Thread_local struct ContextStack *__context_stack;
extern hidden void (*__jump_between_stacks)(struct Jump *jump);

hidden _Noreturn void __throw_jump(struct Jump *jump);
