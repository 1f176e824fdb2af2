#include <math.h>

long double coshl(long double x) {
  x = fabsl(x);
  if (x > 11000) {
    // Half of the exponential may be finite where the whole is not.
    const long double root = expl(x / 2);
    return root / 2 * root;
  }
  const long double t = expl(x);
  return (t + 1 / t) / 2;
}
