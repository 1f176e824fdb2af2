#ifndef BACKTAB_LIBC_GLIBC_SPAWN_LIMIT_H_
#define BACKTAB_LIBC_GLIBC_SPAWN_LIMIT_H_

#include <errno.h>
#include <spawn.h>
#include <stdbool.h>
#include <sys/resource.h>

// glibc refuses such a descriptor when an action is added. musl leaves it to the child.
static inline bool IsBeyondLimit(int descriptor) {
  struct rlimit limit;
  return getrlimit(RLIMIT_NOFILE, &limit) == 0 && (rlim_t)descriptor >= limit.rlim_cur;
}

#endif  // BACKTAB_LIBC_GLIBC_SPAWN_LIMIT_H_
