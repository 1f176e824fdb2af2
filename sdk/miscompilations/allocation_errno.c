// LLVM assumes that calloc does not write errno, and keeps the value from before the call
// (sdk/libc/extras/include/errno.h).
// Options: -O2
// Options: -O2 -flto
#include <errno.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

int main(void) {
  const volatile size_t count = SIZE_MAX / 2;
  errno = 0;
  void* volatile block = calloc(count, 4);
  const int error = errno;
  free(block);
  if (error == ENOMEM) return 0;
  printf("%d instead of ENOMEM\n", error);
  return 1;
}
