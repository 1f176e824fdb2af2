/* Adds to musl's <regex.h> what glibc's has. */
#include_next <regex.h>

#ifndef REG_STARTEND
#define REG_STARTEND 4
#endif

#ifndef BACKTAB_REGEX_H
#define BACKTAB_REGEX_H
#include <bits/glibc/regex_errors.h>
#endif
