#ifndef BACKTAB_LIBC_GLIBC_ERROR_TEXT_H_
#define BACKTAB_LIBC_GLIBC_ERROR_TEXT_H_

#include <features.h>

enum { kErrorTextSize = sizeof "Unknown error -2147483648" };

// Like strerror, whose buffer other functions must leave alone.
hidden char *__error_text(int number, char buffer[kErrorTextSize]);

#endif  // BACKTAB_LIBC_GLIBC_ERROR_TEXT_H_
