// fast_float's own parser needs the end of the text beforehand, and would double the size.
#include "decimal.h"

#include <ctype.h>
#include <errno.h>
#include <float.h>
#include <math.h>
#include <stddef.h>
#include <stdint.h>

// times_power_of_ten.cc
double __times_power_of_ten(uint64_t digits, int exponent);

// Together, these keep the exponent from overflowing.
enum { kLongestText = 1 << 20, kLargestExponent = 1 << 20 };

struct Decimal {
  uint64_t digits;
  int exponent;
  // Whether a digit other than zero had no room.
  bool is_truncated;
};

static inline unsigned Peek(const char *at) { return (unsigned char)*at; }

static inline const char *ReadSign(const char *at, bool *is_negative) {
  *is_negative = Peek(at) == '-';
  return at + (*is_negative || Peek(at) == '+');
}

static inline const char *ReadDigits(const char *at, struct Decimal *number) {
  for (unsigned digit; (digit = Peek(at) - '0') < 10; ++at) {
    if (number->digits < UINT64_MAX / 10) {
      number->digits = 10 * number->digits + digit;
    } else {
      ++number->exponent;
      number->is_truncated |= digit != 0;
    }
  }
  return at;
}

static const char *ReadExponent(const char *at, struct Decimal *number) {
  bool is_negative;
  struct Decimal exponent = {0};
  const char *const start = ReadSign(at, &is_negative);
  const char *const end = ReadDigits(start, &exponent);
  if (end == start || exponent.digits > kLargestExponent) return NULL;
  number->exponent += is_negative ? -(int)exponent.digits : (int)exponent.digits;
  return end;
}

static const char *ReadNumber(const char *start, struct Decimal *number) {
  const char *const point = ReadDigits(start, number);
  const char *const fraction = point + (Peek(point) == '.');
  const char *const end = ReadDigits(fraction, number);
  const unsigned letter = Peek(end) | 0x20;
  if ((point == start && end == fraction) || letter == 'x' || end - start > kLongestText)
    return NULL;
  number->exponent -= (int)(end - fraction);
  return letter == 'e' ? ReadExponent(end + 1, number) : end;
}

// Rounding twice is wrong only if the first result lies midway between two floats.
static bool IsTieOfFloats(double value) {
  const uint64_t half = 1 << (DBL_MANT_DIG - FLT_MANT_DIG - 1);
  return __builtin_bit_cast(uint64_t, value) % (2 * half) == half;
}

// Returns NaN if it cannot tell the result, or whether that counts as an underflow.
static double Round(struct Decimal number, bool is_float) {
  if (number.digits == 0 || (number.exponent == 0 && !number.is_truncated))
    return is_float ? (float)number.digits : (double)number.digits;
  double value = __times_power_of_ten(number.digits, number.exponent);
  if (number.is_truncated &&
      (value < DBL_MIN || value != __times_power_of_ten(number.digits + 1, number.exponent))) {
    return NAN;
  }
  if (value == DBL_MIN || (is_float && (value < FLT_MIN || IsTieOfFloats(value)))) return NAN;
  if (is_float) value = (float)value;
  // An exact subnormal number has hundreds of digits.
  if (value < DBL_MIN || value > DBL_MAX) errno = ERANGE;
  return value;
}

const char *__parse_decimal(const char *text, bool is_float, double *result) {
  while (isspace((int)Peek(text))) ++text;
  bool is_negative;
  struct Decimal number = {0};
  const char *const end = ReadNumber(ReadSign(text, &is_negative), &number);
  if (!end) return NULL;
  const double value = Round(number, is_float);
  *result = is_negative ? -value : value;
  return isnan(value) ? NULL : end;
}
