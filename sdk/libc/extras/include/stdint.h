/* Adds to musl's <stdint.h> what glibc's has. */
#include_next <stdint.h>

#ifndef BACKTAB_STDINT_H
#define BACKTAB_STDINT_H

/* wint_t has a sign here. */
#undef WINT_MIN
#undef WINT_MAX
#define WINT_MIN INT32_MIN
#define WINT_MAX INT32_MAX

#include <features.h>
#ifdef __BACKTAB_USE_C23
#include <bits/glibc/exact_widths.h>
#endif

#endif
