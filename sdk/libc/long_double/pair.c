#include "pair.h"

static const Pair kLogOfTwo = {0x1.62e42fefa39ef35793c7673007e6p-1L,
                               -0x1.2a17e1979b31ace93a4ebe5d148fp-117L};
static const Pair kTwoThirds = {0x1.5555555555555555555555555555p-1L,
                                0x1.5555555555555555555555555555p-115L};

static Pair Sum(long double a, long double b) {
  const long double sum = a + b;
  const long double part = sum - a;
  return (Pair){sum, (a - (sum - part)) + (b - part)};
}

// Products of such halves are exact.
static Pair Halves(long double x) {
  const long double spread = x * (0x1p57L + 1);
  const long double high = spread - (spread - x);
  return (Pair){high, x - high};
}

Pair __pair_add(Pair a, Pair b) {
  const Pair sum = Sum(a.high, b.high);
  return Sum(sum.high, sum.low + (a.low + b.low));
}

Pair __pair_multiply(Pair a, Pair b) {
  const Pair x = Halves(a.high);
  const Pair y = Halves(b.high);
  const long double product = a.high * b.high;
  const long double error =
      x.high * y.high - product + x.high * y.low + x.low * y.high + x.low * y.low;
  return Sum(product, error + (a.high * b.low + a.low * b.high));
}

Pair __pair_exp(Pair x, int *exponent) {
  *exponent = (int)rint((double)x.high * M_LOG2E);
  const Pair r = __pair_add(x, __pair_multiply(kLogOfTwo, (Pair){-*exponent, 0}));
  // Taylor's series, of which only the first two terms need pairs. Multiplying it by a factorial
  // leaves one division.
  long double series = 1;
  unsigned __int128 factorial = 1;
  for (int n = 26; n > 3; --n) series = series * r.high + (long double)(factorial *= n);
  const Pair half_square = __pair_multiply(r, (Pair){r.high / 2, r.low / 2});
  const long double rest = half_square.high * r.high * series / (long double)(factorial * 3);
  return __pair_add(r, __pair_add(half_square, (Pair){rest, 0}));
}

Pair __pair_log(long double x) {
  int exponent;
  x = frexpl(x, &exponent);
  if (x < M_SQRT1_2) {
    x *= 2;
    --exponent;
  }
  // log(x) = 2 s + 2/3 s^3 + 2/5 s^5 + ..., where s = (x - 1) / (x + 1).
  const Pair divisor = Sum(x, 1);
  Pair s = {(x - 1) / divisor.high, 0};
  s.low = __pair_add((Pair){1 - x, 0}, __pair_multiply(s, divisor)).high / -divisor.high;
  const Pair square = __pair_multiply(s, s);
  long double rest = 0;
  for (int n = 51; n > 3; n -= 2) rest = (rest + 2.0L / n) * square.high;
  const Pair tail = __pair_multiply(square, __pair_add(kTwoThirds, (Pair){rest, 0}));
  const Pair series = __pair_multiply(s, __pair_add((Pair){2, 0}, tail));
  return __pair_add(__pair_multiply(kLogOfTwo, (Pair){exponent, 0}), series);
}
