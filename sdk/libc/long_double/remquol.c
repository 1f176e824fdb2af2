// musl 1.2.6 takes the lower half of the divisor's bits from the dividend.
#include <math.h>

long double remquol(long double x, long double y, int *quotient) {
  *quotient = 0;
  if (!isfinite(x) || isnan(y) || y == 0) return fmodl(x, y);
  const long double divisor = fabsl(y);
  // Long division yields the lowest 30 bits of the quotient.
  long double rest = fmodl(fabsl(x), divisor * 0x1p30L);
  int bits = 0;
  for (int bit = 1 << 29; bit > 0; bit >>= 1) {
    if (rest < divisor * bit) continue;
    rest -= divisor * bit;
    bits += bit;
  }
  if (rest > divisor - rest || (rest == divisor - rest && bits % 2 == 1)) {
    rest -= divisor;
    ++bits;
  }
  *quotient = !signbit(x) == !signbit(y) ? bits : -bits;
  return signbit(x) ? -rest : rest;
}
