// Stores to a shared mapping while the disk is full, and makes room again.
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { kSize = 1 << 16 };

static void report(const char *call, long result) {
  printf("%s: %s\n", call, result >= 0 ? "ok" : errno == ENOSPC ? "ENOSPC" : strerror(errno));
}

int main(void) {
  static char bytes[kSize];
  const int file = open("file", O_CREAT | O_RDWR, 0600);
  const int filler = open("filler", O_CREAT | O_RDWR, 0600);
  if (ftruncate(file, kSize) != 0 || fsync(file) != 0) return 1;
  char *const mapping = mmap(NULL, kSize, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  memset(bytes, 'f', kSize);
  // The disk takes writes until its cache of dirty pages is full, too.
  for (int count = 0; write(filler, bytes, 4096) > 0; ++count) {
    if (count == 4096) return 1;
  }

  memset(mapping, 'm', kSize);
  report("msync", msync(mapping, kSize, MS_SYNC));
  report("fsync", fsync(file));
  report("read", pread(file, bytes, kSize, 0));
  report("munmap", munmap(mapping, kSize));
  // The timer has tried, too.
  usleep(50 * 1000);

  if (ftruncate(filler, 0) != 0) return 1;
  report("msync with room", msync(mapping, kSize, MS_SYNC));
  report("munmap with room", munmap(mapping, kSize));
  if (pread(file, bytes, kSize, 0) != kSize) return 1;
  printf("stored: %d\n", bytes[0] == 'm' && memcmp(bytes, bytes + 1, kSize - 1) == 0);
  return 0;
}
