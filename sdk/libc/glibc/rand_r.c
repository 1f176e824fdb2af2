// Joins 11, 10 and 10 bits of three steps of the C standard's example.
#include <stdlib.h>

int rand_r(unsigned *seed) {
  int result = 0;
  for (int step = 0; step < 3; ++step) {
    *seed = *seed * 1103515245 + 12345;
    result = result << 10 | (int)(*seed >> 16 & (step == 0 ? 2047 : 1023));
  }
  return result;
}
