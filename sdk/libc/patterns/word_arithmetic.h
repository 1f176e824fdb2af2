// The shell's arithmetic, with the environment as its variables.
#ifndef BACKTAB_LIBC_PATTERNS_WORD_ARITHMETIC_H_
#define BACKTAB_LIBC_PATTERNS_WORD_ARITHMETIC_H_

#include "buffers.h"

// Adds the value of `expression` in decimal. Returns 0 or an error of wordexp.
hidden int __evaluate_arithmetic(const char *expression, struct Text *value);
// The length of the variable's name that starts `text`, or 0.
hidden size_t __measure_name(const char *text);

#endif  // BACKTAB_LIBC_PATTERNS_WORD_ARITHMETIC_H_
