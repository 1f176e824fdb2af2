#include "pair.h"

long double log1pl(long double x) {
  if (fabsl(x) < LDBL_EPSILON / 4) return x;
  if (!(x > -1) || isinf(x)) return logl(x + 1);
  const Pair sum = __pair_add((Pair){1, 0}, (Pair){x, 0});
  return __pair_add(__pair_log(sum.high), (Pair){sum.low / sum.high, 0}).high;
}
