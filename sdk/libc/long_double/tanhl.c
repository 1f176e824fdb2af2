#include <math.h>

long double tanhl(long double x) {
  if (fabsl(x) > 50) return copysignl(1, x);
  const long double t = expm1l(2 * fabsl(x));
  return copysignl(t / (t + 2), x);
}
