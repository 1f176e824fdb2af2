// Touches as many MiB as its argument says, and then writes ten times.
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

int main(int argc, char **argv) {
  const size_t size = argc > 1 ? strtoul(argv[1], NULL, 10) << 20 : 0;
  static volatile char *heap;
  heap = malloc(size);
  for (size_t i = 0; i < size; i += 4096) heap[i] = 1;
  const int log = open("log", O_WRONLY | O_CREAT, 0600);
  for (int i = 0; i < 10; i++) {
    if (write(log, "entry", 5) != 5 || fdatasync(log) != 0) return 1;
  }
}
