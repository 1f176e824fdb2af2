// A process that computes until its child sets a flag, and prints the number of its iterations.
// With `buggy` it sleeps first, and never ends if the child is late. With `forever` it never ends.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

int main(int argc, char **argv) {
  volatile int *const flags =
      mmap(NULL, 2 * sizeof(int), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (fork() == 0) {
    getppid();
    flags[0] = 1;
    _exit(0);
  }
  if (argc > 1) usleep(1000);
  const int awaited = argc > 1 && (!flags[0] || strcmp(argv[1], "forever") == 0);
  unsigned count = 0;
  for (unsigned state = 0; !flags[awaited]; rand_r(&state)) {
    if (++count % 10000000 == 0 && awaited) fputs("waiting\n", stderr);
  }
  printf("%u\n", count);
}
