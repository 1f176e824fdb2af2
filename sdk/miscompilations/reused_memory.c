// LLVM merges a store into an earlier and wider one, which keeps its own type for alias analysis.
// If allocated memory is reused for another type, a load then sees a value from before both.
// Options: -O2
// Options: -O2 -flto
#include <stdio.h>
#include <stdlib.h>

__attribute__((noinline)) static int Reuse(int* number, void* same) {
  *number = 1;
  *(long long*)same = -1;
  *(int*)same = 2;
  return *number;
}

int main(void) {
  void* volatile block = malloc(sizeof(long long));
  const int number = Reuse(block, block);
  free(block);
  if (number == 2) return 0;
  printf("%d instead of 2\n", number);
  return 1;
}
