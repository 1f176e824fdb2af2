// The first steps of wordexp: quotes, tildes, parameters, commands and arithmetic.
#ifndef BACKTAB_LIBC_PATTERNS_WORD_EXPANSION_H_
#define BACKTAB_LIBC_PATTERNS_WORD_EXPANSION_H_

#include "buffers.h"

// Adds the expansion of `input` as marked text (word_fields.h). Returns 0 or an error of wordexp.
hidden int __expand_words(const char *input, int flags, struct Text *marked);

#endif  // BACKTAB_LIBC_PATTERNS_WORD_EXPANSION_H_
