#include "pair.h"

long double log2l(long double x) {
  return ScaledLog(
      x, (Pair){0x1.71547652b82fe1777d0ffda0d23ap0L, 0x1.f4475abbd546eb4ad2c45928b367p-114L});
}
