// Maps one file 50,000 times, and then uses it as often. With PROCESSES, on a shared kernel.
#include <fcntl.h>
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

enum { kPage = 4096, kWindows = 50000 };

int main(void) {
#ifdef PROCESSES
  if (fork() == 0) return 0;
#endif
  const int fd = open("/dev/shm/file", O_RDWR | O_CREAT, 0600);
  // Windows beyond the end of the file take no memory.
  ftruncate(fd, kPage);
  static int* windows[kWindows];
  for (int i = 0; i < kWindows; ++i) {
    windows[i] = mmap(NULL, kPage, PROT_READ | PROT_WRITE, MAP_SHARED, fd, (off_t)i * kPage);
    if (windows[i] == MAP_FAILED) return 1;
  }
  int agreeing = 0;
  for (int i = 0; i < kWindows; ++i) {
    int stored = -1;
    windows[0][0] = i;
    pread(fd, &stored, sizeof stored, 0);
    pwrite(fd, &stored, sizeof stored, sizeof stored);
    agreeing += windows[0][1] == i;
  }
  for (int i = 0; i < kWindows; ++i) munmap(windows[i], kPage);
  printf("%d", agreeing);
}
