/* Adds to musl's <sched.h> what glibc's has. */
#include_next <sched.h>

#ifndef BACKTAB_SCHED_H
#define BACKTAB_SCHED_H

#ifdef __cplusplus
extern "C" {
#endif

#ifdef _GNU_SOURCE
int getcpu(unsigned *, unsigned *);
#endif

#ifdef __cplusplus
}
#endif

#endif
