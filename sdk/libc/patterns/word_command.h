// Command substitution, the only part of wordexp that needs a shell.
#ifndef BACKTAB_LIBC_PATTERNS_WORD_COMMAND_H_
#define BACKTAB_LIBC_PATTERNS_WORD_COMMAND_H_

#include "word_variables.h"

// The ")" after the command that starts at `at`, or null.
hidden const char *__end_of_command(const char *at);
// Adds the output of `command` without its last newlines. Returns 0 or an error of wordexp.
hidden int __run_command(const char *command, const struct Variables *variables, int flags,
                         struct Text *output);

#endif  // BACKTAB_LIBC_PATTERNS_WORD_COMMAND_H_
