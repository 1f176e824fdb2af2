// A child in its parent's instance leaves the cached blocks alone, which each switch would copy.
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

int main(void) {
  if (mmap(NULL, 1 << 20, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0) == MAP_FAILED)
    return 1;
  void *block = malloc(500);
  const uintptr_t address = (uintptr_t)block;
  free(block);
  const pid_t child = fork();
  if (child > 0) wait(NULL);
  block = malloc(500);
  printf("%s: reused %d\n", child > 0 ? "parent" : "child", (uintptr_t)block == address);
  free(block);
}
