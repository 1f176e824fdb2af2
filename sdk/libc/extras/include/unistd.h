/* Adds to musl's <unistd.h> what glibc's has. Some GNU functions need no _GNU_SOURCE here. */
#include_next <unistd.h>

#ifndef BACKTAB_UNISTD_H
#define BACKTAB_UNISTD_H

#include <inttypes.h>
#include <sys/types.h>

#ifdef _GNU_SOURCE
/* Its users include <errno.h>. */
#define TEMP_FAILURE_RETRY(expression)        \
  (__extension__({                            \
    long __result;                            \
    do __result = (long)(expression);         \
    while (__result == -1 && errno == EINTR); \
    __result;                                 \
  }))
#ifndef CLOSE_RANGE_UNSHARE
#define CLOSE_RANGE_UNSHARE (1U << 1)
#define CLOSE_RANGE_CLOEXEC (1U << 2)
#endif
#endif

#ifdef __cplusplus
extern "C" {
#endif

#if defined(_GNU_SOURCE) || defined(_BSD_SOURCE)
void closefrom(int);
/* SYS_clone and SYS_clone3 need processes, which other calls of syscall() must not link. */
#define __IS_CLONE_SYSCALL(number) ((number) == 220 || (number) == 435)
#pragma push_macro("__asm__")
#undef __asm__
long syscall(long __number, ...) __asm__("__clone_syscall")
    __attribute__((__overloadable__, __enable_if__(__IS_CLONE_SYSCALL(__number), "")));
#include <bits/syscall_overload.h>
#pragma pop_macro("__asm__")
#endif

#ifdef _GNU_SOURCE
int close_range(unsigned, unsigned, int);
#include <bits/glibc/execveat.h>
#else
int eaccess(const char *, int);
int euidaccess(const char *, int);
int getresgid(gid_t *, gid_t *, gid_t *);
int getresuid(uid_t *, uid_t *, uid_t *);
pid_t gettid(void);
int setresgid(gid_t, gid_t, gid_t);
int setresuid(uid_t, uid_t, uid_t);
int syncfs(int);
#endif

#ifdef __cplusplus
}
#endif

/* For strict modes of C. C++ always has _GNU_SOURCE. */
#if !defined(_GNU_SOURCE) && !defined(_BSD_SOURCE) && !defined(__cplusplus)
#define F_ULOCK 0
#define F_LOCK 1
#define F_TLOCK 2
#define F_TEST 3
int chroot(const char *);
int daemon(int, int);
int execvpe(const char *, char *const[], char *const[]);
int getdtablesize(void);
char *getpass(const char *);
int issetugid(void);
int lockf(int, int, off_t);
int nice(int);
void *sbrk(intptr_t);
int setgroups(size_t, const gid_t *);
pid_t setpgrp(void);
int setregid(gid_t, gid_t);
int setreuid(uid_t, uid_t);
void sync(void);
pid_t vfork(void);
#endif

#endif
