// Loop distribution assumes that i % 4 does not wrap, as the vectorizer does, and so separates a
// store from the later load of the same element.
// https://github.com/llvm/llvm-project/issues/191382
// Options: -O1
#include <stdint.h>
#include <stdio.h>

__attribute__((noinline)) static void Delay(unsigned* ring, const unsigned* restrict in,
                                            unsigned* restrict sums, uint64_t count) {
#pragma clang loop distribute(enable)
  for (uint32_t i = 0; i < count; i++) {
    sums[i + 1] = sums[i] + ring[i % 4];
    ring[i % 4] = in[i] + 1;
  }
}

int main(void) {
  static unsigned ring[4];
  static unsigned in[12];
  static unsigned sums[13];
  unsigned* volatile arrays[] = {ring, in, sums};
  volatile uint64_t count = 12;
  Delay(arrays[0], arrays[1], arrays[2], count);
  if (sums[12] == 8) return 0;
  printf("%u instead of 8\n", sums[12]);
  return 1;
}
