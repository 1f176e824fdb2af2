// The exponential and the logarithm with more precision than a long double has. For the 128 bits
// of this type, musl only calls the functions for double.
#ifndef BACKTAB_LIBC_LONG_DOUBLE_PAIR_H_
#define BACKTAB_LIBC_LONG_DOUBLE_PAIR_H_

#include <features.h>
#include <float.h>
#include <math.h>

// A number and the error of rounding it.
typedef struct {
  long double high;
  long double low;
} Pair;

hidden Pair __pair_add(Pair a, Pair b);
hidden Pair __pair_multiply(Pair a, Pair b);

// e to the power of x is (1 + result) * 2 ** *exponent. The result is less than a half.
hidden Pair __pair_exp(Pair x, int *exponent);

// `x` is positive and finite.
hidden Pair __pair_log(long double x);

// Takes any x.
static inline long double ExpOfPair(Pair x) {
  if (!(fabsl(x.high) < 12000)) return exp((double)x.high);
  int exponent;
  const Pair fraction = __pair_exp(x, &exponent);
  return scalbnl(__pair_add((Pair){1, 0}, fraction).high, exponent);
}

// Takes any x.
static inline long double ScaledLog(long double x, Pair factor) {
  if (!(x > 0) || isinf(x)) return log(x < 0 ? -1 : (double)x);
  return __pair_multiply(__pair_log(x), factor).high;
}

#endif  // BACKTAB_LIBC_LONG_DOUBLE_PAIR_H_
