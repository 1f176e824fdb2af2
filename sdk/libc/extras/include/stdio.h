/* Adds to musl's <stdio.h> what needs no feature-test macro here. */
#include_next <stdio.h>

#ifndef BACKTAB_STDIO_H
#define BACKTAB_STDIO_H

#ifndef _PRINTF_NAN_LEN_MAX
#define _PRINTF_NAN_LEN_MAX 4
#endif

/* For strict modes of C. C++ always has _GNU_SOURCE. */
#if !defined(_GNU_SOURCE) && !defined(_BSD_SOURCE) && !defined(__cplusplus)
#define L_ctermid 20
#define P_tmpdir "/tmp"
void flockfile(FILE *);
int ftrylockfile(FILE *);
void funlockfile(FILE *);
int pclose(FILE *);
FILE *popen(const char *, const char *);
int renameat(int, const char *, int, const char *);
char *tempnam(const char *, const char *);
#endif

#endif
