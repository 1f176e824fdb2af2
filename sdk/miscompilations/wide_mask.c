// The back end combines the halves of a 32-lane comparison with a shift whose operands are swapped.
// LLVM 23 shifts correctly, but exchanges the halves.
// https://github.com/llvm/llvm-project/pull/190361
// Options: -O2
#include <stdbool.h>
#include <stdio.h>

typedef signed char Bytes __attribute__((vector_size(32)));
typedef bool Bits __attribute__((ext_vector_type(32)));

__attribute__((noinline)) static unsigned FindSevens(Bytes bytes) {
  return __builtin_bit_cast(unsigned, __builtin_convertvector(bytes == 7, Bits));
}

int main(void) {
  volatile Bytes bytes = {0, 7};
  const unsigned mask = FindSevens(bytes);
  if (mask == 2) return 0;
  printf("%#x instead of 0x2\n", mask);
  return 1;
}
