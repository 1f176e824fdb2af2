/* Adds to musl's <uchar.h> what glibc's has. */
#include_next <uchar.h>

#if !defined(BACKTAB_UCHAR_H) && defined(__BACKTAB_USE_C23) && !defined(__cplusplus)
#define BACKTAB_UCHAR_H
#include <bits/glibc/char8_t.h>
#endif
