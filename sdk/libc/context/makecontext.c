#include <stdarg.h>

#include "context.h"

void makecontext(ucontext_t *context, void (*function)(), int count, ...) {
  struct Context *const made = ContextOf(context);
  // This function cannot fail, so switching to the context does.
  made->kind = count <= kMostArguments && context->uc_stack.ss_sp ? kMade : kInvalid;
  if (made->kind == kInvalid) return;
  made->entry = (struct Entry){.function = function,
                               .count = count,
                               .link = context->uc_link,
                               .stack_low = (uintptr_t)context->uc_stack.ss_sp,
                               .stack_size = context->uc_stack.ss_size};
  va_list list;
  va_start(list, count);
  for (int i = 0; i < count; ++i) made->entry.arguments[i] = va_arg(list, long);
  va_end(list);
}
