/* Adds to musl's <fnmatch.h> what glibc's has. */
#include_next <fnmatch.h>

#ifndef BACKTAB_FNMATCH_H
#define BACKTAB_FNMATCH_H

#include <bits/glibc/fnm_extmatch.h>

#endif
