#include <math.h>

long double acoshl(long double x) {
  if (x < 1) return NAN;
  if (x > 0x1p60) return logl(x) + logl(2);
  const long double t = x - 1;
  return log1pl(t + sqrtl(t * (t + 2)));
}
