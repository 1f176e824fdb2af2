/* Adds to musl's <langinfo.h> what glibc's has. */
#include_next <langinfo.h>

#ifdef _GNU_SOURCE
#include <bits/glibc/months.h>
#endif
