// Each allocation that fails sets errno, and realloc keeps the old block.
#include <errno.h>
#include <malloc.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void Check(const void *block, int error, const char *call, size_t size) {
  if (block == NULL && errno == error) return;
  printf("%s, %zu: %p, errno %d\n", call, size, block, errno);
  exit(1);
}

#define FAILS(call, error) (errno = 0, Check(call, error, #call, size))

int main(void) {
  // The second block has pages of its own.
  char *const blocks[] = {strdup("kept"), strcpy(malloc(8 << 20), "kept")};
  // Rounding overflows at different distances from the end.
  for (size_t distance = 0; distance < 1 << 30; distance = 2 * distance + 1) {
    const size_t size = SIZE_MAX - distance;
    void *aligned = NULL;
    FAILS(malloc(size), ENOMEM);
    FAILS(calloc(1, size), ENOMEM);
    FAILS(calloc(size, size), ENOMEM);
    FAILS(realloc(NULL, size), ENOMEM);
    FAILS(realloc(blocks[0], size), ENOMEM);
    FAILS(realloc(blocks[1], size), ENOMEM);
    FAILS(reallocarray(blocks[0], 1, size), ENOMEM);
    FAILS(reallocarray(blocks[0], 2, size), ENOMEM);
    FAILS(aligned_alloc(8, size & -8), ENOMEM);
    FAILS(aligned_alloc(64, size & -64), ENOMEM);
    FAILS(memalign(64, size), ENOMEM);
    FAILS(valloc(size), ENOMEM);
    FAILS(memalign(size | 1, 1), EINVAL);
    FAILS(aligned_alloc(size | 1, 1), EINVAL);
    if (posix_memalign(&aligned, 64, size) != ENOMEM) printf("posix_memalign, %zu\n", size);
  }
  printf("%s %s\n", blocks[0], blocks[1]);
}
