#include "pair.h"

long double logl(long double x) { return ScaledLog(x, (Pair){1, 0}); }
