#include <math.h>

long double sinhl(long double x) {
  if (fabsl(x) > 50) return copysignl(coshl(x), x);
  const long double t = expm1l(fabsl(x));
  return copysignl(t + t / (t + 1), x) / 2;
}
