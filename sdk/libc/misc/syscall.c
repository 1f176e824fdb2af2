// syscall(), which links every call that the kernel has.
//
// An argument of 64 bits is passed as one value of a 64-bit type, as on 64-bit processors. Variadic
// arguments lie in memory here, each aligned to its size, so the layout depends on the call.
#define _GNU_SOURCE
#include "syscall.h"
#undef syscall

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#include "../../kernel/process/clone_flags.h"

// After syscall.h, which must not see these names.
#include "more_calls.h"

// Bit i is set if argument i has 64 bits.
static unsigned WideArguments(long number) {
  switch (number) {
    case __NR_ftruncate64:
    case __NR_truncate64:
    case __NR_readahead:
      return 1 << 1;
    case __NR_fadvise64_64:
    case __NR_sync_file_range:
      return 1 << 1 | 1 << 2;
    case __NR_fallocate:
      return 1 << 2 | 1 << 3;
    case __NR_pread64:
    case __NR_pwrite64:
      return 1 << 3;
    case __NR_mmap:
      return 1 << 5;
    default:
      return 0;
  }
}

static long CallKernel(long number, const long *a) {
  switch (number) {
#define SYSTEM_CALL(name, n) \
  case n:                    \
    return __kernel_##name(a[0], a[1], a[2], a[3], a[4], a[5]);
#include "kernel_calls.def"
#undef SYSTEM_CALL
    default:
      return -ENOSYS;
  }
}

static long Call(long number, const long *a) {
  void *const first = (void *)a[0];
  void *const second = (void *)a[1];
  switch (number) {
    case __NR_access:
      return access(first, a[1]);
    case __NR_clone: {
      // With a constant number, process/raw_clone.c is called instead.
      const long error = CheckCloneFlags(a[0] & ~kCloneIdFlags);
      return __syscall_ret(error ? error : -ENOSYS);
    }
    case __NR_dup2:
      return dup2(a[0], a[1]);
    case __NR_fstat:
      return fstat(a[0], second);
    case __NR_getrlimit:
      return getrlimit(a[0], second);
    case __NR_gettimeofday:
      return gettimeofday(first, second);
    case __NR_io_getevents:
      return __syscall_ret(__syscall(SYS_io_pgetevents_time64, a[0], a[1], a[2], a[3], a[4], 0));
    case __NR_lstat:
      return lstat(first, second);
    case __NR_mmap: {
      // Callers pass a plain 0 for the offset that an anonymous mapping ignores.
      const off_t offset = a[3] & MAP_ANONYMOUS ? 0 : (off_t)a[6] << 32 | (unsigned long)a[5];
      return (long)__mmap(first, a[1], a[2], a[3], a[4], offset);
    }
    case __NR_nanosleep:
      return __syscall_ret(
          __syscall(SYS_clock_nanosleep_time64, CLOCK_MONOTONIC, 0, first, second));
    case __NR_newfstatat:
      return __fstatat(a[0], second, (void *)a[2], a[3]);
    case __NR_open:
      return __syscall_ret(__syscall(SYS_openat, AT_FDCWD, first, a[1], a[2]));
    case __NR_pipe:
      return __syscall_ret(__syscall(SYS_pipe2, first, 0));
    case __NR_poll:
      return poll(first, a[1], a[2]);
    case __NR_renameat:
      return __syscall_ret(__syscall(SYS_renameat2, a[0], a[1], a[2], a[3], 0));
    case __NR_setrlimit:
      return setrlimit(a[0], second);
    case __NR_stat:
      return __fstatat(AT_FDCWD, first, second, 0);
    case __NR_unlink:
      return __syscall_ret(__syscall(SYS_unlinkat, AT_FDCWD, first, 0));
    default:
      return __syscall_ret(CallKernel(number, a));
  }
}

long syscall(long number, ...) {
  long arguments[7];
  va_list list;
  va_start(list, number);
  unsigned wide = WideArguments(number);
  for (int i = 0; i < 6; wide >>= 1) {
    if (wide & 1) {
      const long long value = va_arg(list, long long);
      arguments[i++] = (long)value;
      arguments[i++] = (long)(value >> 32);
    } else {
      arguments[i++] = va_arg(list, long);
    }
  }
  va_end(list);
  return Call(number, arguments);
}
