// Vector combining takes these shuffles for the sum of three lanes, although they add one twice.
// https://github.com/llvm/llvm-project/pull/200778
// Options: -O2
#include <stdio.h>

typedef int Triple __attribute__((ext_vector_type(3)));

__attribute__((noinline)) static int Smooth(Triple values) {
  const Triple pairs = values + __builtin_shufflevector(values, values, 1, 2, -1);
  return (pairs + __builtin_shufflevector(pairs, pairs, 1, -1, -1))[0];
}

int main(void) {
  volatile Triple values = {1, 10, 100};
  const int sum = Smooth(values);
  if (sum == 121) return 0;
  printf("%d instead of 121\n", sum);
  return 1;
}
