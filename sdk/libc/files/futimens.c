#include <errno.h>
#include <stddef.h>
#include <sys/stat.h>

#include "syscall.h"

int futimens(int descriptor, const struct timespec times[2]) {
  // The system call would take AT_FDCWD for a directory, and fail with EFAULT.
  return descriptor < 0 ? __syscall_ret(-EBADF) : utimensat(descriptor, NULL, times, 0);
}
