// Small functions of glibc that musl lacks. They are weak, because portable programs bring their
// own versions of some.
#define _GNU_SOURCE
#include <errno.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

#include "syscall.h"

weak int close_range(unsigned first, unsigned last, int flags) {
  return syscall(SYS_close_range, first, last, flags);
}

weak void closefrom(int first) { __syscall(SYS_close_range, first < 0 ? 0 : first, ~0U, 0); }

weak int epoll_pwait2(int descriptor, struct epoll_event *events, int count,
                      const struct timespec *timeout, const sigset_t *mask) {
  return syscall_cp(SYS_epoll_pwait2, descriptor, events, count, timeout, mask, _NSIG / 8);
}

weak int getcpu(unsigned *processor, unsigned *node) {
  return syscall(SYS_getcpu, processor, node, 0);
}

weak char *canonicalize_file_name(const char *path) { return realpath(path, NULL); }

weak void *rawmemchr(const void *bytes, int wanted) {
  const unsigned char *next = bytes;
  while (*next != (unsigned char)wanted) ++next;
  return (void *)next;
}

weak char *basename(const char *path) {
  const char *const slash = strrchr(path, '/');
  return (char *)(slash != NULL ? slash + 1 : path);
}

weak int rpmatch(const char *answer) {
  return *answer == 'y' || *answer == 'Y' ? 1 : *answer == 'n' || *answer == 'N' ? 0 : -1;
}

weak long long strtoq(const char *text, char **end, int base) { return strtoll(text, end, base); }

weak unsigned long long strtouq(const char *text, char **end, int base) {
  return strtoull(text, end, base);
}

weak time_t timelocal(struct tm *time) { return mktime(time); }

weak int timespec_getres(struct timespec *resolution, int base) {
  return base == TIME_UTC && clock_getres(CLOCK_REALTIME, resolution) == 0 ? base : 0;
}
