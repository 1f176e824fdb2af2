// What a ucontext_t holds in place of registers. docs/internals/process-reference.md describes the
// design.
#include <features.h>
#include <signal.h>
#include <stdint.h>
#include <ucontext.h>

enum { kMostArguments = 16, kInnermostSize = 624 };

// Unlikely values, since a ucontext_t may be uninitialized or a signal handler's.
enum ContextKind { kInvalid = 0, kMade = 0x6d616465, kSaved = 0x73617665 };

// From makecontext.
struct Entry {
  void (*function)(void);
  int count;
  long arguments[kMostArguments];
  ucontext_t *link;
  uintptr_t stack_low;
  size_t stack_size;
};

// From getcontext or swapcontext. Of the saved frames, it has only the innermost. The others cannot
// change while the context is valid, so they are taken from its stack's last suspension.
struct Place {
  struct ContextStack *stack;
  // The first suspension of the stack that has those frames.
  uint64_t suspension;
  void *stack_pointer;
  size_t frames_size;
  unsigned char innermost[kInnermostSize];
};

struct Context {
  enum ContextKind kind;
  union {
    struct Entry entry;
    struct Place place;
  };
};
_Static_assert(sizeof(struct Context) <= sizeof(mcontext_t), "ucontext_t is too small");

static inline struct Context *ContextOf(const ucontext_t *context) {
  return (struct Context *)&context->uc_mcontext;
}

hidden void __call_entry(const struct Entry *entry);

// Saves the caller's place unless `from` is null, and goes on in `to` unless that is. Returns 0 or
// a negative errno. It is linked only with setcontext or swapcontext.
int __switch_context(ucontext_t *from, const ucontext_t *to);
