// The shell's arithmetic.
#ifndef BACKTAB_LIBC_PATTERNS_WORD_ARITHMETIC_H_
#define BACKTAB_LIBC_PATTERNS_WORD_ARITHMETIC_H_

#include "word_variables.h"

// Adds the value of `expression` in decimal. Returns 0 or an error of wordexp.
hidden int __evaluate_arithmetic(const char *expression, struct Variables *variables,
                                 struct Text *value);
// The length of the variable's name that starts `text`, or 0.
hidden size_t __measure_name(const char *text);

#endif  // BACKTAB_LIBC_PATTERNS_WORD_ARITHMETIC_H_
