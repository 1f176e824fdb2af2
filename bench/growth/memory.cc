// The calls that search the address space, among many mappings and holes. See works.h.

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstdint>
#include <vector>

#include "works.h"

namespace {

using bench::Report;

constexpr size_t kPage = 4096;
constexpr size_t kSmall = 2 * kPage;
// Too large for any of the holes.
constexpr size_t kLarge = 50 * kPage;
constexpr int kReadWrite = PROT_READ | PROT_WRITE;
constexpr int kAnonymous = MAP_PRIVATE | MAP_ANONYMOUS;

char* Map(size_t size, int flags = kAnonymous, int file = -1, size_t offset = 0) {
  void* const pages = mmap(nullptr, size, kReadWrite, flags, file, static_cast<off_t>(offset));
  MUST(pages != MAP_FAILED);
  return static_cast<char*>(pages);
}

void Unmap(char* pages, size_t size) { MUST(munmap(pages, size) == 0); }

// Returns `count` mappings of kSmall bytes. A hole of 1 to `most_pages` pages follows each.
std::vector<char*> MakeHoles(int count, int most_pages = 1) {
  std::vector<char*> mappings(count);
  const auto hole = [&](int i) { return (1 + i % most_pages) * kPage; };
  for (int i = 0; i < count; i++) mappings[i] = Map(kSmall + hole(i));
  for (int i = 0; i < count; i++) Unmap(mappings[i] + kSmall, hole(i));
  return mappings;
}

// Visits all mappings, in an order that is far from that of their addresses.
char* Pick(const std::vector<char*>& mappings, uint64_t i) {
  return mappings[i * 7919 % mappings.size()];
}

int MakeFile(size_t size) {
  char name[] = "/tmp/growth-XXXXXX";
  const int file = mkstemp(name);
  MUST(file >= 0 && unlink(name) == 0 && ftruncate(file, static_cast<off_t>(size)) == 0);
  return file;
}

void MapAmongHoles(int size) {
  MakeHoles(size);
  Report([](uint64_t) { Unmap(Map(kLarge), kLarge); });
}

void MapAmongMixedHoles(int size) {
  MakeHoles(size, 16);
  Report([](uint64_t i) {
    const size_t bytes = (1 + i % 32) * kPage;
    Unmap(Map(bytes), bytes);
  });
}

// As allocators do: map too much, and cut off both ends.
void MapAligned(int size) {
  MakeHoles(size);
  Report([](uint64_t) {
    constexpr size_t kAlignment = 16 * kPage;
    char* const pages = Map(2 * kAlignment);
    const size_t before = -reinterpret_cast<uintptr_t>(pages) % kAlignment;
    if (before > 0) Unmap(pages, before);
    Unmap(pages + before + kAlignment, kAlignment - before);
    Unmap(pages + before, kAlignment);
  });
}

void MapShared(int size) {
  for (int i = 0; i < size; i++) Map(kPage, MAP_SHARED | MAP_ANONYMOUS);
  Report([](uint64_t) { Unmap(Map(kSmall, MAP_SHARED | MAP_ANONYMOUS), kSmall); });
}

// Maps every other page of a file, so that no two mappings can merge.
std::vector<char*> MapPagesOf(int file, int count) {
  std::vector<char*> mappings(count);
  for (int i = 0; i < count; i++) mappings[i] = Map(kPage, MAP_SHARED, file, i * kSmall);
  return mappings;
}

void MapFile(int size) {
  const int file = MakeFile(size * kSmall);
  MapPagesOf(file, size);
  Report([&](uint64_t) { Unmap(Map(kPage, MAP_SHARED, file, kPage), kPage); });
}

void Synchronize(int size) {
  const std::vector<char*> mappings = MapPagesOf(MakeFile(size * kSmall), size);
  Report([&](uint64_t i) { MUST(msync(Pick(mappings, i), kPage, MS_ASYNC) == 0); });
}

void UnmapAndMapFixed(int size) {
  const std::vector<char*> mappings = MakeHoles(size);
  Report([&](uint64_t i) {
    char* const pages = Pick(mappings, i);
    Unmap(pages, kSmall);
    MUST(mmap(pages, kSmall, kReadWrite, kAnonymous | MAP_FIXED, -1, 0) == pages);
  });
}

void Protect(int size) {
  const std::vector<char*> mappings = MakeHoles(size);
  Report([&](uint64_t i) {
    char* const pages = Pick(mappings, i);
    MUST(mprotect(pages, kPage, PROT_READ) == 0 && mprotect(pages, kPage, kReadWrite) == 0);
  });
}

void Advise(int size) {
  const std::vector<char*> mappings = MakeHoles(size);
  Report([&](uint64_t i) { MUST(madvise(Pick(mappings, i), kPage, MADV_DONTNEED) == 0); });
}

void Remap(int size) {
  MakeHoles(size);
  Report([](uint64_t) {
    void* const moved = mremap(Map(kPage), kPage, kLarge, MREMAP_MAYMOVE);
    MUST(moved != MAP_FAILED);
    Unmap(static_cast<char*>(moved), kLarge);
  });
}

}  // namespace

int main(int argc, char** argv) {
  return bench::Main(
      argc, argv,
      {
          {"mmap", 1000, "`mmap` among holes", MapAmongHoles},
          {"mmap-mixed", 1000, "`mmap` among holes of mixed sizes", MapAmongMixedHoles},
          {"mmap-aligned", 1000, "Aligned `mmap` among holes", MapAligned},
          {"mmap-shared", 1000, "`mmap` among shared mappings", MapShared},
          {"mmap-file", 1000, "`mmap` among mappings of a file", MapFile},
          {"munmap", 1000, "`munmap` and `MAP_FIXED` among mappings", UnmapAndMapFixed},
          {"mremap", 1000, "`mremap` among holes", Remap},
          {"mprotect", 1000, "`mprotect` among mappings", Protect},
          {"madvise", 1000, "`madvise` among mappings", Advise},
          {"msync", 1000, "`msync` among mappings of a file", Synchronize},
      });
}
