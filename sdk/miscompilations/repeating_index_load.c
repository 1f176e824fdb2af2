// Loop load elimination assumes that i % 4 does not wrap, as the vectorizer does, and so replaces
// each load with the value that the previous iteration stored.
// https://github.com/llvm/llvm-project/issues/191382
// Options: -O1
#include <stdint.h>
#include <stdio.h>

__attribute__((noinline)) static void Advance(unsigned* state, uint64_t steps) {
  for (uint32_t i = 0; i < steps; i++) state[i % 4 + 1] = state[i % 4] + 1;
}

int main(void) {
  unsigned state[5] = {0};
  volatile uint64_t steps = 8;
  Advance(state, steps);
  if (state[4] == 4) return 0;
  printf("%u instead of 4\n", state[4]);
  return 1;
}
