// Matches text against the shell's wildcard patterns.
#ifndef BACKTAB_LIBC_PATTERNS_MATCH_H_
#define BACKTAB_LIBC_PATTERNS_MATCH_H_

#include <features.h>
#include <stddef.h>

// Like fnmatch, for a text of `length` bytes.
hidden int __match_pattern(const char *pattern, const char *text, size_t length, int flags);

#endif  // BACKTAB_LIBC_PATTERNS_MATCH_H_
