/* Adds to musl's <signal.h> what glibc's has. */
#include <bits/whole_header.h>
/* The registers in mcontext_t have the name that they have on x86. */
#define __gregs gregs
#include_next <signal.h>
#pragma pop_macro("_BSD_SOURCE")

#ifndef BACKTAB_SIGNAL_H
#define BACKTAB_SIGNAL_H

#define SIGCLD SIGCHLD
#define SA_INTERRUPT 0x20000000

typedef void (*__sighandler_t)(int);
typedef struct sigevent sigevent_t;
typedef union sigval sigval_t;

#ifdef __cplusplus
extern "C" {
#endif

#ifdef _GNU_SOURCE
int pthread_sigqueue(pthread_t, int, const union sigval);
int tgkill(pid_t, pid_t, int);
#include <bits/glibc/registers.h>
#endif

#ifdef __cplusplus
}
#endif

#endif
