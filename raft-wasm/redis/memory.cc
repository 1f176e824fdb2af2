#include "raft-wasm/redis/memory.h"

#include <malloc.h>

#include <atomic>
#include <cstdio>
#include <cstdlib>
#include <new>

namespace redis {
namespace {

// Libraries may have threads.
std::atomic<size_t> used_memory;

void* Take(size_t size) {
  void* const memory = std::malloc(size == 0 ? 1 : size);
  used_memory.fetch_add(malloc_usable_size(memory), std::memory_order_relaxed);
  return memory;
}

void GiveBack(void* memory) {
  used_memory.fetch_sub(malloc_usable_size(memory), std::memory_order_relaxed);
  std::free(memory);
}

}  // namespace

size_t UsedMemory() { return used_memory.load(std::memory_order_relaxed); }

bool CanUse(uint64_t bytes) {
  constexpr size_t kPiece = 64 << 20;
  if (bytes <= UsedMemory()) return true;
  void* const piece = Take(kPiece);
  const bool can = piece != nullptr && CanUse(bytes);
  GiveBack(piece);
  return can;
}

bool HasGap(size_t bytes) {
  void* const gap = Take(bytes);
  const bool has = gap != nullptr;
  GiveBack(gap);
  return has;
}

}  // namespace redis

// Those for arrays call these, or take and give back their memory without them.
void* operator new(size_t size) {
  void* const memory = redis::Take(size);
  if (memory == nullptr) {
    std::fputs("out of memory\n", stderr);
    std::abort();
  }
  return memory;
}

void* operator new(size_t size, const std::nothrow_t&) noexcept { return redis::Take(size); }

void operator delete(void* memory) noexcept { redis::GiveBack(memory); }

void operator delete(void* memory, size_t) noexcept { operator delete(memory); }
