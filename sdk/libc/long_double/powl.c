#include "pair.h"

long double powl(long double x, long double y) {
  if (x == 1 || y == 0) return 1;
  if (isnan(x) || isnan(y)) return x + y;
  const int is_whole = truncl(y) == y;
  if (x < 0 && !is_whole && !isinf(x)) return NAN;
  const long double sign = signbit(x) && is_whole && truncl(y / 2) != y / 2 ? -1 : 1;
  x = fabsl(x);
  if (x == 1) return sign;
  if (x == 0 || isinf(x) || fabsl(y) > 0x1p200) return sign * ((x > 1) == (y > 0) ? INFINITY : 0);
  return sign * ExpOfPair(__pair_multiply(__pair_log(x), (Pair){y, 0}));
}
