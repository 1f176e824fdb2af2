/* Adds to musl's <regex.h> what glibc's has. */
#include_next <regex.h>

#ifndef REG_STARTEND
#define REG_STARTEND 4
#endif
