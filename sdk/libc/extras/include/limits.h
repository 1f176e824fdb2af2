/* Adds to musl's <limits.h> what needs no feature-test macro here. */
#include_next <limits.h>

#ifndef BACKTAB_LIMITS_H
#define BACKTAB_LIMITS_H

#ifdef __BACKTAB_USE_C23
#include <bits/glibc/widths.h>
#endif

/* The largest bound that regcomp takes. musl defines this only with a feature-test macro. */
#ifdef RE_DUP_MAX
#undef RE_DUP_MAX
#define RE_DUP_MAX (0x7fff)
#endif

#ifndef PIPE_BUF
#define PIPE_BUF 4096
#endif
#ifndef SEM_VALUE_MAX
#define SEM_VALUE_MAX 0x7fffffff
#define SEM_NSEMS_MAX 256
#endif

#endif
