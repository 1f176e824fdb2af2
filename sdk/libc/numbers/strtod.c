// strtod and strtof with the fast path of decimal.h. atof and libc++ call them.
#include <errno.h>
#include <float.h>
#include <math.h>
#include <stdlib.h>

#include "decimal.h"

#define strtod __musl_strtod
#define strtof __musl_strtof
#include <src/stdlib/strtod.c>  // NOLINT(bugprone-suspicious-include)
#undef strtod
#undef strtof

__attribute__((noinline)) static double ConvertSlowly(const char *text, char **end, bool is_float) {
  const long double rounded = strtox(text, end, is_float ? kFloat : kDouble);
  const double value = is_float ? (float)rounded : (double)rounded;
  // musl misses most range errors of hexadecimal numbers.
  if (value == 0 || isinf(value)) {
    if (value != rounded) errno = ERANGE;
  } else if (fabs(value) < (is_float ? FLT_MIN : DBL_MIN)) {
    if (value != strtox(text, NULL, kLongDouble)) errno = ERANGE;
  }
  return value;
}

static double Convert(const char *text, char **end, bool is_float) {
  double value;
  const char *const after = __parse_decimal(text, is_float, &value);
  if (!after) return ConvertSlowly(text, end, is_float);
  if (end) *end = (char *)after;
  return value;
}

double strtod(const char *restrict text, char **restrict end) { return Convert(text, end, false); }

float strtof(const char *restrict text, char **restrict end) {
  return (float)Convert(text, end, true);
}

void __store_float(void *target, int precision, const char *text) {
  if (precision == kFloat) {
    *(float *)target = (float)Convert(text, NULL, true);
  } else if (precision == kDouble) {
    *(double *)target = Convert(text, NULL, false);
  } else {
    *(long double *)target = strtox(text, NULL, kLongDouble);
  }
}
