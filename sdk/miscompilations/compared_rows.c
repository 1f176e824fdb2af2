// The SLP vectorizer turns the inner loop into one comparison of 32 lanes. The back end combines
// the two halves of its result with a shift whose operands are swapped, so equal rows differ.
// https://github.com/llvm/llvm-project/pull/190361
// Options: -O3 -msimd128
// Options: -O3 -msimd128 -flto
#include <stdbool.h>
#include <stdio.h>

enum { kWidth = 32, kRows = 5 };

__attribute__((noinline)) static int CountOthers(const unsigned char* key,
                                                 const unsigned char* table, int rows) {
  int others = 0;
  for (int row = 0; row < rows; row++) {
    bool differs = false;
    for (int i = 0; i < kWidth; i++) differs |= key[i] != table[kWidth * row + i];
    others += differs;
  }
  return others;
}

int main(void) {
  static unsigned char table[kWidth * kRows] = {[40] = 1};
  const unsigned char* volatile first = table;
  volatile int rows = kRows;
  const int others = CountOthers(first, first, rows);
  if (others == 1) return 0;
  printf("%d instead of 1\n", others);
  return 1;
}
