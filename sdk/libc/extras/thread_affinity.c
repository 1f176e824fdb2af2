// glibc's affinity among a thread's attributes. The functions are weak, as in glibc_calls.c.
#define _GNU_SOURCE
#include <pthread.h>
#include <sched.h>
#include <string.h>

#include "../thread/affinity.h"
#include "syscall.h"

int __swap_affinity(struct Affinity *set) {
  const struct Affinity wanted = *set;
  __syscall(SYS_sched_getaffinity, 0, sizeof *set, set);
  return -__syscall(SYS_sched_setaffinity, 0, sizeof wanted, &wanted);
}

// glibc refuses a set without an existing processor only in pthread_create.
weak int pthread_attr_setaffinity_np(pthread_attr_t *attributes, size_t size,
                                     const cpu_set_t *set) {
  struct Affinity wanted = {0};
  if (set != NULL && size != 0) {
    memcpy(&wanted, set, size < sizeof wanted ? size : sizeof wanted);
    struct Affinity tried = wanted;
    const int error = __swap_affinity(&tried);
    if (error != 0) return error;
    __swap_affinity(&tried);
  }
  AFFINITY_IN(*attributes) = wanted;
  return 0;
}

weak int pthread_attr_getaffinity_np(const pthread_attr_t *attributes, size_t size,
                                     cpu_set_t *set) {
  struct Affinity found = AFFINITY_IN(*attributes);
  if (IsInherited(&found)) __syscall(SYS_sched_getaffinity, 0, sizeof found, &found);
  CPU_ZERO_S(size, set);
  memcpy(set, &found, size < sizeof found ? size : sizeof found);
  return 0;
}
