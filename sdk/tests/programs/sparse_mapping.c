// Scatters stores of each kind over the holes of a large file, and reads them back.
#include <assert.h>
#include <fcntl.h>
#include <spawn.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

enum { kRecords = 60, kLongest = 140000, kPage = 4096, kCard = 65536 };
static const size_t kSize = ((size_t)2 << 30) - kCard;

static struct {
  size_t at, size;
  char value;
} records[kRecords];
static char buffer[kLongest];
static int file, scratch;

static char *Map(int descriptor, size_t size, int protection) {
  char *const view = mmap(NULL, size, protection, MAP_SHARED, descriptor, 0);
  assert(view != MAP_FAILED);
  return view;
}

// Most records cross the edge of a card.
static void Plan(const char *view) {
  for (int i = 0; i < kRecords; ++i) {
    const size_t rough = kSize / kRecords * i;
    records[i].size = i % 4 == 0 ? sizeof(uint64_t) : 1 + (size_t)(rand() % kLongest >> i % 9);
    records[i].at = rough + 2 * (size_t)kCard - (uintptr_t)(view + rough) % kCard - i % 7;
  }
  records[0].at = 0;
  records[kRecords - 1].at = kSize - records[kRecords - 1].size;
}

static void Store(char *view, int i) {
  char *const to = view + records[i].at;
  const size_t size = records[i].size;
  memset(buffer, records[i].value, size);
  if (i % 4 == 0) {
    memcpy(to, buffer, sizeof(uint64_t));
  } else if (i % 4 == 1) {
    memset(to, records[i].value, size);
  } else if (i % 4 == 2) {
    for (size_t j = 0; j < size; ++j) ((volatile char *)to)[j] = records[i].value;
  } else {
    assert(pwrite(scratch, buffer, size, 0) == (ssize_t)size);
    assert(pread(scratch, to, size, 0) == (ssize_t)size);
  }
}

static void Check(const char *view) {
  for (int i = 0; i < kRecords; ++i) {
    assert(pread(file, buffer, records[i].size, records[i].at) == (ssize_t)records[i].size);
    for (size_t j = 0; j < records[i].size; ++j) {
      assert(buffer[j] == records[i].value && view[records[i].at + j] == records[i].value);
    }
  }
}

static void StoreEach(char *view) {
  for (int i = 0; i < kRecords; ++i) {
    Store(view, i);
    if (i % 25 == 0) assert(msync(view, kSize, MS_SYNC) == 0);
  }
}

// A spawned child has another instance, to which the mapping moves.
static void StoreInChild(char *view) {
#if defined(FORK)
  if (fork() == 0) {
    StoreEach(view);
    _exit(0);
  }
#elif defined(SPAWN)
  (void)view;
  assert(pwrite(scratch, records, sizeof records, 0) == sizeof records);
  assert(posix_spawn(NULL, "/proc/self/exe", NULL, NULL, (char *[]){"", "child", NULL}, environ) ==
         0);
#endif
#if defined(FORK) || defined(SPAWN)
  int status = 0;
  assert(wait(&status) > 0 && status == 0);
#else
  StoreEach(view);
#endif
}

// A third of the records become zeros in each round.
static void StoreAll(char *view, int round) {
  for (int i = 0; i < kRecords; ++i) records[i].value = (char)((i + round) % 3);
  (round % 2 == 0 ? StoreEach : StoreInChild)(view);
}

// Mappings within one card have the same mark.
static void StoreToNeighbors(void) {
  int files[4];
  char *views[4];
  for (int i = 0; i < 4; ++i) {
    files[i] = memfd_create("neighbor", 0);
    assert(ftruncate(files[i], kPage) == 0);
    views[i] = Map(files[i], kPage, PROT_READ | PROT_WRITE);
  }
  for (char value = 1; value < 4; ++value) {
    for (int i = 0; i < 4; ++i) *views[i] = value;
    for (int i = 0; i < 4; ++i) assert(pread(files[i], buffer, 1, 0) == 1 && *buffer == value);
  }
}

int main(int count, char **arguments) {
  file = open("/log", O_RDWR | O_CREAT, 0600);
  scratch = open("/scratch", O_RDWR | O_CREAT, 0600);
  assert(ftruncate(file, kSize) == 0);
  char *view = Map(file, kSize, PROT_READ | PROT_WRITE);
  if (count > 1 && strcmp(arguments[1], "child") == 0) {
    assert(pread(scratch, records, sizeof records, 0) == sizeof records);
    StoreEach(view);
    return 0;
  }
  Plan(view);
  for (int round = 0; round < 4; ++round) {
    StoreAll(view, round);
    Check(view);
    if (round == 0) continue;
    assert(munmap(view, kSize) == 0);
    view = Map(file, kSize, PROT_READ);
    Check(view);
    assert(mprotect(view, kSize, PROT_READ | PROT_WRITE) == 0);
  }
  StoreToNeighbors();

  // The next log takes the addresses that this one gives up, although the heap has grown.
  void *volatile block = malloc(50 << 20);
  assert(ftruncate(file, 5000) == 0 && mremap(view, kSize, 5000, MREMAP_MAYMOVE) == view);
  file = open("/next", O_RDWR | O_CREAT, 0600);
  assert(ftruncate(file, kSize) == 0);
  char *const next = Map(file, kSize, PROT_READ | PROT_WRITE);
  for (int i = 1; i < kRecords; ++i) assert(view[records[i].at] == 0);
  StoreAll(next, 0);
  Check(next);
  free(block);

  // A mapping that moves keeps the stores that are not written yet.
  next[kSize / 8] = 7;
  assert(munmap(next + kSize / 4, kSize / 4 * 3) == 0);
  const char *const moved =
      mremap(next, kSize / 4, kSize / 2, MREMAP_MAYMOVE | MREMAP_FIXED, next + kSize / 2);
  assert(moved != MAP_FAILED && moved[kSize / 8] == 7);
  assert(pread(file, buffer, 1, kSize / 8) == 1 && *buffer == 7);
  for (int i = 0; i < kRecords / 2; ++i) assert(moved[records[i].at] == records[i].value);
  puts("done");
}
