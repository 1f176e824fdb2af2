// glibc's parameters only tune its allocator, so they are accepted and have no effect.
#include <malloc.h>

int mallopt(int parameter, int value) {
  enum { kLargestFastBlock = 80 };
  return parameter != M_MXFAST || (value >= 0 && value <= kLargestFastBlock);
}
