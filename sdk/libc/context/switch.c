// setcontext and swapcontext, on the rewrite that fork uses (process/continuation.h). A switch
// unwinds the present stack and rewinds the other. The frames of a suspended stack lie below its
// stack pointer, so a context owns nothing else, and can be abandoned, copied or resumed by any
// thread.
#include <errno.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../jump/jump.h"
#include "../process/continuation.h"
#include "context.h"
#include "syscall.h"

__kernel_call __kernel_keep_whole_stack;

// In sdk/kernel/gate.
extern _Thread_local uintptr_t backtab_stack_limit;

// In programs with C++ exceptions: calls std::terminate if `run` throws.
weak void *backtab_run_terminating(void *(*run)(void *), void *argument);

enum { kStackAlignment = 16, kLargestReserve = 16 << 10, kMaskSize = _NSIG / 8 };

// A thread's own stack, or that of makecontext, at whose top this lies.
struct ContextStack {
  // Zeros for a thread's own.
  uintptr_t low;
  size_t size;
  // How often it was suspended, and the state of the last time.
  uint64_t suspensions;
  struct Continuation last;
  uint32_t checksum;
  uintptr_t limit;
};

static _Thread_local struct ContextStack own_stack;

// What is left to do on the stack that the thread has switched to.
static _Thread_local struct {
  bool sets_mask;
  uint64_t mask;
  struct Jump *jump;
} arrival;

struct Switch {
  struct Context *from;
  // A copy. Its size also leaves room above the saved frames, into which Resume may extend them.
  struct Context to;
  bool sets_mask;
  uint64_t mask;
  // Takes the place of `to`.
  struct Jump *jump;
};

static struct ContextStack *OrOwn(struct ContextStack *stack) { return stack ? stack : &own_stack; }

uintptr_t __context_stack_low(uintptr_t pointer) {
  const struct ContextStack *const stack = OrOwn(__context_stack);
  return pointer - stack->low < stack->size ? stack->low : 0;
}

static _Noreturn void Fail(const char *message) {
  __syscall(SYS_write, STDERR_FILENO, message, strlen(message));
  abort();
}

static uint32_t Checksum(const struct Continuation *saved) {
  const uint32_t *const words = saved->frames;
  uint32_t sum = 0, weighted = 0;
  for (size_t i = 0; i < saved->size / sizeof *words; ++i) weighted += sum += words[i];
  return weighted;
}

static size_t InnermostSize(size_t size) { return size < kInnermostSize ? size : kInnermostSize; }

// Not inlined, because its caller may have moved to another thread.
__attribute__((noinline)) static void Arrive(void) {
  struct Jump *const jump = arrival.jump;
  const bool sets_mask = arrival.sets_mask;
  const uint64_t mask = arrival.mask;
  arrival.jump = NULL;
  arrival.sets_mask = false;
  if (sets_mask) __syscall(SYS_rt_sigprocmask, SIG_SETMASK, &mask, 0, kMaskSize);
  if (jump) __throw_jump(jump);
}

static void *CallEntry(void *entry) {
  __call_entry(entry);
  return NULL;
}

// The outermost function on the stack of makecontext.
static void Begin(void *argument) {
  struct Entry entry = *(const struct Entry *)argument;
  struct ContextStack stack = {.low = entry.stack_low, .size = entry.stack_size};
  __context_stack = &stack;
  Arrive();
  if (backtab_run_terminating) {
    backtab_run_terminating(CallEntry, &entry);
  } else {
    CallEntry(&entry);
  }
  if (!entry.link) exit(0);
  setcontext(entry.link);
  Fail("a context has ended and cannot go on in its uc_link\n");
}

static void Save(struct Context *context, const struct Continuation *present) {
  struct Place *const place = &context->place;
  context->kind = kSaved;
  place->stack = OrOwn(__context_stack);
  place->suspension = place->stack->suspensions + 1;
  place->stack_pointer = present->stack_pointer;
  place->frames_size = present->size;
  const size_t size = InnermostSize(present->size);
  memcpy(place->innermost, (const char *)present->frames + present->size - size, size);
}

static void Suspend(const struct Continuation *present) {
  struct ContextStack *const stack = OrOwn(__context_stack);
  ++stack->suspensions;
  stack->last = *present;
  stack->checksum = Checksum(present);
  stack->limit = backtab_stack_limit;
}

// Programs that run several contexts on one stack copy it, but only from the stack pointer up.
static bool HasFrames(const struct ContextStack *stack, uint64_t suspension, size_t size) {
  return stack->suspensions >= suspension && stack->last.size >= size &&
         Checksum(&stack->last) == stack->checksum;
}

// Returns false if the outer frames are gone.
static bool Resume(const struct Place *place, struct Continuation *next) {
  const size_t outer_size = place->frames_size - InnermostSize(place->frames_size);
  next->stack_pointer = place->stack_pointer;
  next->frames = place->innermost;
  if (outer_size == 0) return true;
  if (!HasFrames(place->stack, place->suspension, outer_size)) return false;
  next->frames = place->stack->last.frames;
  memmove((char *)next->frames + outer_size, place->innermost, kInnermostSize);
  return true;
}

// Runs at the base. Resume may overwrite `argument`.
static long ChangeStacks(struct Continuation *continuation, void *argument) {
  struct Switch *const request = argument;
  if (request->from) Save(request->from, continuation);
  if (request->to.kind == kInvalid && !request->jump) return 0;
  Suspend(continuation);
  arrival.sets_mask = request->sets_mask;
  arrival.mask = request->mask;
  arrival.jump = request->jump;
  if (request->to.kind == kMade) {
    const struct Entry *const entry = &request->to.entry;
    const size_t eighth = entry->stack_size / 8;
    continuation->start = Begin;
    continuation->stack_pointer =
        (void *)((entry->stack_low + entry->stack_size) & -kStackAlignment);
    // As for a thread, the rest is for the frames of system calls, which are not checked.
    backtab_stack_limit = entry->stack_low + (eighth < kLargestReserve ? eighth : kLargestReserve);
    return (long)entry;
  }
  struct ContextStack *const stack =
      request->jump ? OrOwn(request->jump->stack) : request->to.place.stack;
  *continuation = stack->last;
  if (request->jump ? !HasFrames(stack, 1, 0) : !Resume(&request->to.place, continuation)) {
    Fail("cannot resume a context, because its stack was overwritten or has returned\n");
  }
  __context_stack = stack;
  backtab_stack_limit = stack->limit;
  return 0;
}

static int Run(struct Switch *request) {
  const long result = __with_continuation(ChangeStacks, request);
  // If this returns a second time, `request` and the frame that it is in have been overwritten.
  if (result == 0) Arrive();
  return (int)result;
}

static void JumpBetweenStacks(struct Jump *jump) {
  if (OrOwn(jump->stack) == OrOwn(__context_stack)) return;
  Run(&(struct Switch){.jump = jump});
  Fail("longjmp cannot leave a context whose stack is full\n");
}

int __switch_context(ucontext_t *from, const ucontext_t *to) {
  uint64_t mask;
  __syscall(SYS_rt_sigprocmask, SIG_BLOCK, 0, &mask, kMaskSize);
  if (from) memcpy(&from->uc_sigmask, &mask, kMaskSize);
  struct Switch request;
  request.from = from ? ContextOf(from) : NULL;
  request.to.kind = kInvalid;
  request.jump = NULL;
  if (to && to != from) {
    request.to = *ContextOf(to);
    if (request.to.kind != kMade && request.to.kind != kSaved) return -EINVAL;
    memcpy(&request.mask, &to->uc_sigmask, kMaskSize);
    request.sets_mask = request.mask != mask;
    if (!__context_stack) __kernel_keep_whole_stack(0, 0, 0, 0, 0, 0);
    __jump_between_stacks = JumpBetweenStacks;
  }
  return Run(&request);
}

int swapcontext(ucontext_t *from, const ucontext_t *to) {
  return (int)__syscall_ret(to ? __switch_context(from, to) : -EINVAL);
}

int setcontext(const ucontext_t *to) { return swapcontext(NULL, to); }
