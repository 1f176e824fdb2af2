// The variables of one call of wordexp. With -fglibc-behavior they are the environment. By default
// they are a copy of it, as in a shell.
#ifndef BACKTAB_LIBC_PATTERNS_WORD_VARIABLES_H_
#define BACKTAB_LIBC_PATTERNS_WORD_VARIABLES_H_

#include "buffers.h"

struct Variables {
  char **entries;  // In the form of `environ`, or null with -fglibc-behavior.
  size_t count;
};

// These two return false if memory runs out.
hidden bool __load_variables(struct Variables *variables);
hidden bool __set_variable(struct Variables *variables, const char *name, const char *value);
// Returns null if the variable is unset.
hidden const char *__get_variable(const struct Variables *variables, const char *name);
hidden void __free_variables(struct Variables *variables);

#endif  // BACKTAB_LIBC_PATTERNS_WORD_VARIABLES_H_
