// Converts ordinary decimal numbers. musl computes with 128 bits in software, so it gets only the
// rest: other spellings, errors, and numbers that are too close to a tie.
#ifndef BACKTAB_LIBC_NUMBERS_DECIMAL_H_
#define BACKTAB_LIBC_NUMBERS_DECIMAL_H_

#include <features.h>
#include <stdbool.h>

// The precisions of musl's __floatscan.
enum { kFloat, kDouble, kLongDouble };

// Returns the end of the number, or null if musl has to convert it.
hidden const char *__parse_decimal(const char *text, bool is_float, double *result);

// For scanf, which must not call a program's own strtod.
hidden void __store_float(void *target, int precision, const char *text);

#endif  // BACKTAB_LIBC_NUMBERS_DECIMAL_H_
