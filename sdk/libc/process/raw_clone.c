// syscall(SYS_clone) and syscall(SYS_clone3). <unistd.h> sends calls with one of these numbers
// here, so that other users of syscall() do not become programs with processes.
#define _GNU_SOURCE
#include <signal.h>
#include <stdarg.h>
#include <stdint.h>
#include <string.h>

#include "../../kernel/process/clone_flags.h"
#include "fork_impl.h"
#include "lock.h"
#include "pthread_impl.h"

// The first version of Linux's struct clone_args. Later fields ask for privileges.
struct CloneRequest {
  uint64_t flags, pidfd, child_tid, parent_tid, exit_signal, stack, stack_size, tls;
};

static long Clone(unsigned flags, long stack, pid_t *parent_id, pid_t *child_id) {
  const unsigned passed = flags & ~kCloneIdFlags;
  if (flags & CLONE_VM) return __syscall(SYS_clone, flags, stack);
  // As _Fork does, so that the child can use the C library.
  sigset_t mask;
  __block_all_sigs(&mask);
  LOCK(__abort_lock);
  const long child = __syscall(SYS_clone, passed, stack);
  __post_Fork((int)child);
  if (child > 0 && (flags & CLONE_PARENT_SETTID) && parent_id) *parent_id = (pid_t)child;
  if (child == 0 && (flags & CLONE_CHILD_SETTID) && child_id) *child_id = __pthread_self()->tid;
  if (child == 0 && (flags & CLONE_CHILD_CLEARTID)) __syscall(SYS_set_tid_address, child_id);
  __restore_sigs(&mask);
  return child;
}

static long Clone3(const unsigned char *bytes, size_t size) {
  enum { kKnownSize = 88, kLargestSize = 4096, kLastSignal = 64 };
  struct CloneRequest request;
  if (size > kLargestSize) return -E2BIG;
  if (size < sizeof request) return -EINVAL;
  if (!bytes) return -EFAULT;
  for (size_t end = size; end > sizeof request; --end) {
    if (bytes[end - 1] != 0) return end > kKnownSize ? -E2BIG : -EPERM;
  }
  memcpy(&request, bytes, sizeof request);
  if (request.flags > UINT32_MAX || (request.flags & (CSIGNAL | CLONE_DETACHED) & ~CLONE_NEWTIME) ||
      request.exit_signal > kLastSignal || !request.stack != !request.stack_size) {
    return -EINVAL;
  }
  if (request.flags & CLONE_NEWTIME) return -EPERM;
  return Clone(request.flags | request.exit_signal, (long)request.stack,
               (pid_t *)(uintptr_t)request.parent_tid, (pid_t *)(uintptr_t)request.child_tid);
}

long __clone_syscall(long number, ...) {
  long a[5];
  va_list list;
  va_start(list, number);
  for (int i = 0; i < 5; ++i) a[i] = va_arg(list, long);
  va_end(list);
  if (number == SYS_clone3) return __syscall_ret(Clone3((const void *)a[0], a[1]));
  // Processors differ in whether the child's id or the unused thread pointer comes first.
  return __syscall_ret(Clone(a[0], a[1], (pid_t *)a[2], (pid_t *)(a[3] ? a[3] : a[4])));
}
