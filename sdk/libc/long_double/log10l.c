#include "pair.h"

long double log10l(long double x) {
  return ScaledLog(
      x, (Pair){0x1.bcb7b1526e50e32a6ab7555f5a68p-2L, -0x1.1e6e08e5cfedd1b2efee2e0695d8p-116L});
}
