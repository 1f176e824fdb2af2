#include <float.h>
#include <limits.h>
#include <math.h>
#include <string.h>

#include "../printf/number_parts.h"

// glibc does not normalize these: 0x0.8p-1022 is musl's 0x1p-1023.
int __put_subnormal(FILE *file, const Field *field, long double value) {
  const bool is_long = field->length == kLongLong;
  if (value == 0 || !(fabsl(value) < (is_long ? LDBL_MIN : DBL_MIN))) return 0;
  const int stored = is_long ? LDBL_MANT_DIG / 4 : DBL_MANT_DIG / 4;
  int count = field->precision >= 0 && field->precision < stored ? field->precision : stored;
  // The digits as a whole number. Adding and subtracting a power of two rounds it.
  const long double rounder = 1 / LDBL_EPSILON;
  const long double fraction = fabsl(value) / (is_long ? LDBL_MIN : DBL_MIN);
  unsigned __int128 digits = (unsigned __int128)(scalbnl(fraction, 4 * count) + rounder - rounder);
  for (; field->precision == kNoPrecision && digits % 16 == 0; digits >>= 4) --count;

  char text[LDBL_MANT_DIG / 4 + 2];
  for (int i = count + 1; i > 1; --i, digits >>= 4) text[i] = HexDigit(digits % 16, field->letter);
  text[0] = HexDigit(digits, field->letter);
  text[1] = '.';
  const int text_size = count > 0 || (field->flags & kAlternate) ? count + 2 : 1;
  const int zeros = field->precision > count ? field->precision - count : 0;
  const char *const exponent = is_long ? "-16382" : "-1022";
  const char marker = (char)(field->letter + 'p' - 'a');
  char prefix[3];
  char *end = AppendSign(prefix, field->flags, value < 0);
  *end++ = '0';
  *end++ = (char)(field->letter + 'x' - 'a');

  if (zeros > INT_MAX - 64) return -1;
  const int size = text_size + zeros + 1 + (int)strlen(exponent);
  const int spare = Begin(file, field->flags, field->width, prefix, end - prefix, size);
  PutBytes(file, text, text_size);
  PutPadding(file, '0', zeros);
  PutBytes(file, &marker, 1);
  PutBytes(file, exponent, strlen(exponent));
  PutPadding(file, ' ', spare);
  return field->width > end - prefix + size ? field->width : end - prefix + size;
}
