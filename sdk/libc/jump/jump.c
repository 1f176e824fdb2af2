// The functions that clang turns setjmp and longjmp into. A jump is a WebAssembly exception, which
// each function that has called setjmp catches and compares with its own invocation.
#include "jump.h"

#include <stddef.h>

void (*__next_jump_restore)(jmp_buf);
_Thread_local struct ContextStack *__context_stack;
void (*__jump_between_stacks)(struct Jump *jump);

// The jump whose exception is being thrown, unless it runs cleanups.
static _Thread_local struct Jump *jump_in_flight;

// The number that clang has for the tag __c_longjmp.
enum { kLongjmpTag = 1 };

void __wasm_setjmp(struct Jump *jump, uint32_t label, void *invocation) {
  jump->invocation = invocation;
  jump->label = label;
  jump->restore = __next_jump_restore;
  __next_jump_restore = NULL;
  jump->stack = __context_stack;
  jump->runs_cleanups = false;
}

uint32_t __wasm_setjmp_test(const struct Jump *jump, const void *invocation) {
  jump_in_flight = NULL;
  return jump->invocation == invocation ? jump->label : 0;
}

// Cleanups begin with a call of this; see sdk/rewrite/skipped_cleanups.h.
__attribute__((noinline)) void __continue_jump(void) {
  if (jump_in_flight) __builtin_wasm_throw(kLongjmpTag, &jump_in_flight->thrown);
}

_Noreturn void __throw_jump(struct Jump *jump) {
  jump_in_flight = jump->runs_cleanups ? NULL : jump;
  __continue_jump();
  __builtin_wasm_throw(kLongjmpTag, &jump->thrown);
}

_Noreturn void __wasm_longjmp(struct Jump *jump, int value) {
  if (jump->restore) jump->restore((void *)jump);
  jump->thrown = (struct Thrown){jump, value == 0 ? 1 : value};
  if (__jump_between_stacks) __jump_between_stacks(jump);
  __throw_jump(jump);
}

weak _Noreturn void _longjmp(jmp_buf buffer, int value) { __wasm_longjmp((void *)buffer, value); }
