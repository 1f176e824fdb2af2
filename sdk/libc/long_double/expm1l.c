#include "pair.h"

long double expm1l(long double x) {
  if (fabsl(x) < LDBL_EPSILON / 4) return x;
  if (!(fabsl(x) < 100)) return expl(x) - 1;
  int exponent;
  const Pair fraction = __pair_exp((Pair){x, 0}, &exponent);
  const Pair one = __pair_add((Pair){1, 0}, (Pair){-scalbnl(1, -exponent), 0});
  return scalbnl(__pair_add(one, fraction).high, exponent);
}
