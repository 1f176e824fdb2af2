// musl's thread for SIGEV_THREAD calls this between two notifications, so that each seems to run in
// a new thread. The variables that tie the thread to the kernel must survive.
#include "cooperation.h"

__kernel_call __kernel_reset_tls;
extern _Thread_local uintptr_t backtab_stack_limit;

void __reset_tls(void) {
  DestroyThreadLocals();
  jmp_buf *const start = __thread_start;
  const uintptr_t limit = backtab_stack_limit;
  __kernel_reset_tls((long)__get_tp(), (long)libc.tls_head->image, (long)libc.tls_head->len, 0, 0,
                     0);
  backtab_stack_limit = limit;
  __thread_start = start;
}
