#include "pair.h"

long double expl(long double x) { return ExpOfPair((Pair){x, 0}); }
