/* Adds to musl's <stdlib.h> what glibc's has. */
#include_next <stdlib.h>

#ifndef BACKTAB_STDLIB_H
#define BACKTAB_STDLIB_H

#if defined(_GNU_SOURCE) || defined(_BSD_SOURCE)
#include <stdint.h>
#include <sys/types.h>
#endif

/* <sys/wait.h> repeats these. */
#define WNOHANG 1
#define WUNTRACED 2
#define WCONTINUED 8
/* clang-format off */
#define WEXITSTATUS(s) (((s) & 0xff00) >> 8)
#define WTERMSIG(s) ((s) & 0x7f)
#define WSTOPSIG(s) WEXITSTATUS(s)
#define WCOREDUMP(s) ((s) & 0x80)
#define WIFEXITED(s) (!WTERMSIG(s))
#define WIFSTOPPED(s) ((short)((((s)&0xffff)*0x10001U)>>8) > 0x7f00)
#define WIFSIGNALED(s) (((s)&0xffff)-1U < 0xffu)
#define WIFCONTINUED(s) ((s) == 0xffff)
/* clang-format on */

#ifndef __COMPAR_FN_T
#define __COMPAR_FN_T
typedef int (*__compar_fn_t)(const void *, const void *);
#ifdef _GNU_SOURCE
typedef __compar_fn_t comparison_fn_t;
typedef int (*__compar_d_fn_t)(const void *, const void *, void *);
#endif
#endif

#ifdef __cplusplus
extern "C" {
#endif

#if defined(_GNU_SOURCE) || defined(_BSD_SOURCE)
unsigned arc4random(void);
void arc4random_buf(void *, size_t);
unsigned arc4random_uniform(unsigned);
long long strtoq(const char *, char **, int);
unsigned long long strtouq(const char *, char **, int);
int rpmatch(const char *);
#include <bits/glibc/drand48_r.h>
#include <bits/glibc/on_exit.h>
#include <bits/glibc/random_r.h>
#endif

#ifdef _GNU_SOURCE
char *canonicalize_file_name(const char *);
#include <bits/glibc/strtol_l.h>
#endif

#ifdef __BACKTAB_USE_C23
#include <bits/glibc/strfromd.h>
#endif

#ifdef __cplusplus
}
#endif

/* For strict modes of C. C++ always has _GNU_SOURCE. */
#if !defined(_GNU_SOURCE) && !defined(_BSD_SOURCE) && !defined(__cplusplus)
int getloadavg(double *, int);
void *memalign(size_t, size_t);
char *mkdtemp(char *);
int mkostemp(char *, int);
int mkostemps(char *, int, int);
int mkstemp(char *);
int mkstemps(char *, int);
char *mktemp(char *);
void *reallocarray(void *, size_t, size_t);
void *valloc(size_t);
#endif

#endif
