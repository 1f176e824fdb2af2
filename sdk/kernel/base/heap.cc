// Small blocks come in size classes with a free list each, and large ones are whole pages.

#include "base/heap.h"

#include <bit>
#include <cstdint>

#include "base/check.h"
#include "mm/pages.h"

namespace kernel {
namespace {

// In front of every block.
union alignas(8) Header {
  size_t size;   // while in use, including this header
  Header* next;  // while free
};

constexpr size_t kSmallest = 16;
constexpr size_t kLargestSmall = 8192;
constexpr size_t kChunkSize = 65536;

// Classes are the powers of two and the sizes halfway between them: 16, 24, 32, 48 and so on.
constexpr size_t ClassOf(size_t size) {
  if (size <= kSmallest) return 0;
  const size_t power = std::bit_width(size - 1) - 1;
  return 2 * (power - 4) + 1 + (((size - 1) >> (power - 1)) & 1);
}

constexpr size_t SizeOfClass(size_t index) { return (kSmallest + (index & 1) * 8) << (index / 2); }

static_assert(SizeOfClass(ClassOf(17)) == 24 && SizeOfClass(ClassOf(32)) == 32 &&
              SizeOfClass(ClassOf(33)) == 48 && SizeOfClass(ClassOf(8192)) == 8192);

constinit Header* free_lists[ClassOf(kLargestSmall) + 1] = {};
constinit char* chunk = nullptr;
constinit size_t chunk_left = 0;

Header* AllocateSmall(size_t index) {
  if (Header* const header = free_lists[index]; header != nullptr) {
    free_lists[index] = header->next;
    return header;
  }
  const size_t size = SizeOfClass(index);
  if (chunk_left < size) {
    void* const pages = AllocatePages(kChunkSize);
    if (pages == nullptr) return nullptr;
    chunk = static_cast<char*>(pages);
    chunk_left = kChunkSize;
  }
  chunk_left -= size;
  return reinterpret_cast<Header*>(chunk + chunk_left);
}

}  // namespace

void* TryAllocate(size_t size) {
  if (size > PTRDIFF_MAX) return nullptr;
  size += sizeof(Header);
  if (size > kLargestSmall) size = (size + kPageSize - 1) & ~(kPageSize - 1);
  Header* const header = size > kLargestSmall ? static_cast<Header*>(AllocatePages(size))
                                              : AllocateSmall(ClassOf(size));
  if (header == nullptr) return nullptr;
  header->size = size;
  return header + 1;
}

void* Allocate(size_t size) {
  void* const block = TryAllocate(size);
  if (block == nullptr) Panic(kOutOfMemory);
  return block;
}

void Free(void* block) {
  if (block == nullptr) return;
  Header* const header = static_cast<Header*>(block) - 1;
  if (header->size > kLargestSmall) return FreePages(header, header->size);
  Header*& list = free_lists[ClassOf(header->size)];
  header->next = list;
  list = header;
}

}  // namespace kernel
