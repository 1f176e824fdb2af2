// The length modifiers of printf and scanf.
#ifndef BACKTAB_LIBC_PRINTF_LENGTH_H_
#define BACKTAB_LIBC_PRINTF_LENGTH_H_

#include <stdbool.h>

// As in glibc, kLongLong also stands for long double, so that `L`, `ll` and `q` are the same.
typedef enum { kChar, kShort, kInt, kLong, kLongLong, kInvalidLength } Length;

// A number in a format that does not fit an int.
enum { kTooLarge = -2 };

static inline void StoreInteger(void *place, Length length, unsigned long long value) {
  if (length == kChar) {
    *(unsigned char *)place = value;
  } else if (length == kShort) {
    *(unsigned short *)place = value;
  } else if (length == kLongLong) {
    *(unsigned long long *)place = value;
  } else {
    *(unsigned *)place = value;
  }
}

#endif  // BACKTAB_LIBC_PRINTF_LENGTH_H_
