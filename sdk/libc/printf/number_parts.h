// What the fields of numbers have in common.
#ifndef BACKTAB_LIBC_PRINTF_NUMBER_PARTS_H_
#define BACKTAB_LIBC_PRINTF_NUMBER_PARTS_H_

#include "fields.h"

static inline char HexDigit(unsigned value, int letter) {
  return (char)(value < 10 ? '0' + value : ('A' + value - 10) | (letter & ' '));
}

static inline char *AppendSign(char *end, int flags, bool is_negative) {
  if (is_negative || (flags & (kPlus | kSpace)))
    *end++ = (char)(is_negative ? '-' : flags & kPlus ? '+' : ' ');
  return end;
}

// Writes what precedes `size` further characters: spaces, the prefix, and zeros. Returns the number
// of spaces that must follow them.
static inline int Begin(FILE *file, int flags, int width, const char *prefix, int prefix_size,
                        int size) {
  const int spare = width - prefix_size - size;
  if (!(flags & (kLeft | kZeros))) PutPadding(file, ' ', spare);
  PutBytes(file, prefix, prefix_size);
  if ((flags & (kLeft | kZeros)) == kZeros) PutPadding(file, '0', spare);
  return flags & kLeft ? spare : 0;
}

// Like __put_float for %a, but returns 0 for the numbers that musl writes in the same way.
hidden int __put_subnormal(FILE *file, const Field *field, long double value);

#endif  // BACKTAB_LIBC_PRINTF_NUMBER_PARTS_H_
