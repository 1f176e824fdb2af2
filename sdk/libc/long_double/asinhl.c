#include <math.h>

long double asinhl(long double x) {
  const long double a = fabsl(x);
  if (a > 0x1p60) return copysignl(logl(a) + logl(2), x);
  return copysignl(log1pl(a + a * a / (1 + sqrtl(1 + a * a))), x);
}
