// Uses up its addresses, and then stores to the holes of a mapped file.
#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { kSize = 1 << 17, kPage = 4096 };

int main(void) {
  const int file = open("/file", O_RDWR | O_CREAT, 0600);
  const int other = open("/other", O_RDWR | O_CREAT, 0600);
  assert(ftruncate(file, kSize) == 0);
  char *const view = mmap(NULL, (size_t)2047 << 20, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  assert(view != MAP_FAILED);
  assert(mmap(NULL, (size_t)1536 << 20, PROT_READ, MAP_SHARED, other, 0) != MAP_FAILED);
  for (size_t size = 1 << 28; size >= kPage;) {
    if (mmap(NULL, size, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0) == MAP_FAILED) size /= 2;
  }
  memset(view, 'x', kSize);
  assert(msync(view, kSize, MS_SYNC) == -1 && errno == ENOMEM);
}
