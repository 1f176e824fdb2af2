// Tilde expansion.
#ifndef BACKTAB_LIBC_PATTERNS_HOME_H_
#define BACKTAB_LIBC_PATTERNS_HOME_H_

#include "buffers.h"

// Adds the home directory of `user`, or for "" the caller's. Returns false if there is none.
hidden bool __add_home(struct Text *text, const char *user);

#endif  // BACKTAB_LIBC_PATTERNS_HOME_H_
