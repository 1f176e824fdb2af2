#include <string.h>

#include "context.h"
#include "syscall.h"

// Collectors and crash reporters call getcontext alone, and need no rewrite of the program.
weak int __switch_context(ucontext_t *from, const ucontext_t *to);

int getcontext(ucontext_t *context) {
  if (__switch_context) return (int)__syscall_ret(__switch_context(context, NULL));
  memset(&context->uc_mcontext, 0, sizeof context->uc_mcontext);
  return sigprocmask(SIG_BLOCK, NULL, &context->uc_sigmask);
}
