#include "fields.h"

#include "../behavior/behavior.h"

// Only its fmt_fp is used.
static __attribute__((unused)) __typeof(vfprintf) Unused;
#define vfprintf Unused
// The analyzer cannot follow its arithmetic.
#ifndef __clang_analyzer__
#include <src/stdio/vfprintf.c>
#else
#include <float.h>
#include <limits.h>
#include <math.h>
#include <string.h>
enum { BARE, BIGLPRE };
int fmt_fp(FILE *, long double, int, int, int, int, int);
#endif
#undef vfprintf

void __put_padding(FILE *file, char filler, int count) {
  if (count <= 0) return;
  char piece[256];
  const int size = count < (int)sizeof piece ? count : (int)sizeof piece;
  memset(piece, filler, size);
  for (; count > 0; count -= size) PutBytes(file, piece, count < size ? count : size);
}

// Writes backwards from `end`, and nothing for 0.
static char *Decimal(char *end, unsigned long long value) {
  for (; value > UINT_MAX; value /= 10) *--end = (char)('0' + value % 10);
  for (unsigned rest = value; rest > 0; rest /= 10) *--end = (char)('0' + rest % 10);
  return end;
}

static char HexDigit(unsigned value, int letter) {
  return (char)(value < 10 ? '0' + value : ('A' + value - 10) | (letter & ' '));
}

static char *AppendSign(char *end, int flags, bool is_negative) {
  if (is_negative || (flags & (kPlus | kSpace)))
    *end++ = (char)(is_negative ? '-' : flags & kPlus ? '+' : ' ');
  return end;
}

// Writes what precedes `size` further characters: spaces, the prefix, and zeros. Returns the number
// of spaces that must follow them.
static int Begin(FILE *file, int flags, int width, const char *prefix, int prefix_size, int size) {
  const int spare = width - prefix_size - size;
  if (!(flags & (kLeft | kZeros))) __put_padding(file, ' ', spare);
  PutBytes(file, prefix, prefix_size);
  if ((flags & (kLeft | kZeros)) == kZeros) __put_padding(file, '0', spare);
  return flags & kLeft ? spare : 0;
}

int __put_integer(FILE *file, const Field *field, unsigned long long value) {
  char buffer[64];
  char *const end = buffer + sizeof buffer;
  char *digits = end;
  char prefix[3];
  char *prefix_end = prefix;
  const int letter = field->letter;
  int least = field->precision == kNoPrecision ? 1 : field->precision;
  if (letter == 'p' && !__glibc_behavior && field->precision != kNoPrecision && least < 8)
    least = 8;
  if (letter == 'd' || letter == 'i') {
    prefix_end = AppendSign(prefix, field->flags, (long long)value < 0);
    digits = Decimal(end, (long long)value < 0 ? -value : value);
  } else if (letter == 'u') {
    digits = Decimal(end, value);
  } else {
    const int bits = letter == 'o' ? 3 : letter == 'b' || letter == 'B' ? 1 : 4;
    for (; value > 0; value >>= bits) *--digits = HexDigit(value & ((1 << bits) - 1), letter);
    if (letter == 'p' && __glibc_behavior) prefix_end = AppendSign(prefix, field->flags, false);
    const bool is_marked = (field->flags & kAlternate) || letter == 'p';
    if (is_marked && letter == 'o') {
      if (least <= end - digits) least = end - digits + 1;
    } else if (is_marked && digits < end) {
      *prefix_end++ = '0';
      *prefix_end++ = (char)(letter == 'p' ? 'x' : letter);
    }
  }
  const int prefix_size = prefix_end - prefix;
  const int size = least > end - digits ? least : end - digits;
  if (size > INT_MAX - prefix_size) return -1;
  const int flags = field->precision == kNoPrecision ? field->flags : field->flags & ~kZeros;
  const int spare = Begin(file, flags, field->width, prefix, prefix_size, size);
  __put_padding(file, '0', size - (end - digits));
  PutBytes(file, digits, end - digits);
  __put_padding(file, ' ', spare);
  return field->width > prefix_size + size ? field->width : prefix_size + size;
}

// glibc does not normalize these: 0x0.8p-1022 is musl's 0x1p-1023.
static int PutSubnormal(FILE *file, const Field *field, long double value) {
  const bool is_long = field->length == kLongLong;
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
  __put_padding(file, '0', zeros);
  PutBytes(file, &marker, 1);
  PutBytes(file, exponent, strlen(exponent));
  __put_padding(file, ' ', spare);
  return field->width > end - prefix + size ? field->width : end - prefix + size;
}

int __put_float(FILE *file, const Field *field, long double value) {
  const bool is_long = field->length == kLongLong;
  if (__glibc_behavior && (field->letter | ' ') == 'a' && value != 0 &&
      fabsl(value) < (is_long ? LDBL_MIN : DBL_MIN)) {
    return PutSubnormal(file, field, value);
  }
  const int flags = field->flags & kLeft ? field->flags & ~kZeros : field->flags;
  return fmt_fp(file, value, field->width, field->precision, flags, field->letter,
                is_long ? BIGLPRE : BARE);
}

int __put_unknown(FILE *file, const Field *field) {
  char buffer[32];
  char *const end = buffer + sizeof buffer;
  char *text = end;
  if (field->precision >= 0) {
    text = Decimal(text, field->precision);
    if (field->precision == 0) *--text = '0';
    *--text = '.';
  }
  text = Decimal(text, field->width);
  if (field->flags & kLocalDigits) *--text = 'I';
  if (field->flags & (kLeft | kZeros)) *--text = field->flags & kLeft ? '-' : '0';
  if (field->flags & (kPlus | kSpace)) *--text = field->flags & kPlus ? '+' : ' ';
  if (field->flags & kGrouped) *--text = '\'';
  if (field->flags & kAlternate) *--text = '#';
  *--text = '%';
  PutBytes(file, text, end - text);
  return end - text;
}
