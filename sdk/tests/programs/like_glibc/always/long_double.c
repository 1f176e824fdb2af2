// x86 has fewer bits, so this checks identities to its precision, and results that must be exact.
#include <float.h>
#include <math.h>

#include "../choices.h"

static int IsClose(long double a, long double b) {
  return fabsl(a - b) <= 64 * LDBL_EPSILON * fabsl(b);
}

int main(void) {
  int wrong = 0;
  for (int round = 0; round < 300; ++round) {
    const long double x = (Random() + 1.0L) / 1000000007;
    const long double y = x * 1e-20L;
    int quotient;
    const long double rest = remquol(x, 0.7L, &quotient);
    wrong += !IsClose(expl(logl(x)), x) + !IsClose(log1pl(expm1l(y)), y) +
             !IsClose(exp2l(log2l(x)), x) + !IsClose(powl(10, log10l(x)), x) +
             !IsClose(powl(x, 2.5L), x * x * sqrtl(x)) + !IsClose(asinhl(sinhl(x)), x) +
             !IsClose(acoshl(coshl(x + 1)), x + 1) + !IsClose(tanhl(x), sinhl(x) / coshl(x)) +
             !IsClose(rest + quotient * 0.7L, x);
  }
  printf("%d wrong\n", wrong);
  for (int i = 0; i < 28; ++i) printf("%.0Lf %.18Lg\n", powl(10, i), log10l(powl(10, i)));
  printf("%.17Lg %.17Lg %.17Lg %.17Lg\n", expl(1), expl(10000), logl(1e-4000L), coshl(-11356));
  const long double special[] = {0, -0.0L, 1, -1, -2, -3, 0.5L, INFINITY, -INFINITY};
  for (int i = 0; i < 81; ++i) {
    const long double power = powl(special[i / 9], special[i % 9]);
    printf("%Lg ", isnan(power) ? 99 : power);
  }
  printf("%Lg %Lg %Lg %Lg\n", logl(0), logl(INFINITY), expl(-INFINITY), expm1l(-INFINITY));
}
