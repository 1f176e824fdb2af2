#include "fields.h"

#include "../behavior/behavior.h"
#include "number_parts.h"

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
  char piece[256];
  const int size = count < (int)sizeof piece ? count : (int)sizeof piece;
  memset(piece, filler, size);
  for (; count > 0; count -= size) PutBytes(file, piece, count < size ? count : size);
}

// Writes backwards from `end`, and nothing for 0.
__attribute__((noinline)) static char *Decimal(char *end, unsigned long long value) {
  for (; value > UINT_MAX; value /= 10) *--end = (char)('0' + value % 10);
  for (unsigned rest = value; rest > 0; rest /= 10) *--end = (char)('0' + rest % 10);
  return end;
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
  PutPadding(file, '0', size - (end - digits));
  PutBytes(file, digits, end - digits);
  PutPadding(file, ' ', spare);
  return field->width > prefix_size + size ? field->width : prefix_size + size;
}

int __put_float(FILE *file, const Field *field, long double value) {
  const bool is_long = field->length == kLongLong;
  const int size = (field->letter | ' ') == 'a' ? __put_subnormal(file, field, value) : 0;
  if (size != 0) return size;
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
