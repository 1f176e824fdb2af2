#include "mm/page_allocator.h"

#include <algorithm>

#include "host/memory.h"
#include "mm/page_set.h"
#include "mm/sparse.h"

namespace kernel::page_allocator {
namespace {

constexpr size_t kMostPages = host::kMostMemory / kPageSize;

// Each growth makes the host replace its views of the memory, so small steps are avoided.
constexpr size_t kSmallestGrowth = size_t{1} << 20;
constexpr size_t kLargestSpareGrowth = size_t{64} << 20;

constinit PageSet free_pages;
constinit PageSet kernel_pages;
// Pages that have been committed at some time. All other pages of the allocator are zero.
constinit PageSet used_pages;
// No page below this one is free. 0 before the first use.
constinit size_t lowest_free = 0;
constinit size_t reserved_bytes = 0;
// The pages of Keep.
constinit size_t kept_begin = 0;
constinit size_t kept_end = 0;

size_t PageOf(uintptr_t address) { return (address - host::MemoryStart()) / kPageSize; }
uintptr_t AddressOf(size_t page) { return host::MemoryStart() + page * kPageSize; }
size_t EndOfMemory() { return host::MemorySize() / kPageSize; }

void Initialize() {
  if (lowest_free != 0) return;
  lowest_free = WholePages(host::SpareMemoryBegin()) / kPageSize;
  free_pages.Assign(lowest_free, host::SpareMemoryEnd() / kPageSize, true);
}

// Makes the memory reach at least to page `end`.
bool GrowTo(size_t end) {
  const size_t size = host::MemorySize();
  if (end <= size / kPageSize) return true;
  if (end > kMostPages) return false;
  const auto whole_units = [](size_t bytes) {
    return (bytes + host::kMemoryUnit - 1) & ~(host::kMemoryUnit - 1);
  };
  const size_t needed = whole_units(end * kPageSize - size);
  const size_t step = whole_units(std::clamp(size / 8, kSmallestGrowth, kLargestSpareGrowth));
  const size_t wanted = std::min(std::max(needed, step), host::kMostMemory - size);
  if (!host::GrowMemory(wanted) && !host::GrowMemory(needed)) return false;
  free_pages.Assign(size / kPageSize, EndOfMemory(), true);
  return true;
}

// The first of `count` free pages in a row, of which the last may lie beyond the end of memory.
size_t FirstFit(size_t count, size_t from) {
  const size_t end = EndOfMemory();
  for (size_t begin = free_pages.Find(from, end, true);;) {
    const size_t limit = std::min(begin + count, end);
    const size_t taken = free_pages.Find(begin, limit, false);
    if (taken == limit) return begin;
    begin = free_pages.Find(taken, end, true);
  }
}

}  // namespace

uintptr_t Reserve(size_t size, Purpose purpose) {
  if (size == 0 || size > host::kMostMemory) return 0;
  Initialize();
  lowest_free = free_pages.Find(lowest_free, EndOfMemory(), true);
  const size_t count = size / kPageSize;
  const size_t first = FirstFit(count, lowest_free);
  if (purpose == Purpose::kHeap && first < kept_end && kept_begin < first + count) {
    const uintptr_t later = AddressOf(FirstFit(count, kept_end));
    if (ReserveAt(later, size)) return later;
  }
  return ReserveAt(AddressOf(first), size) ? AddressOf(first) : 0;
}

bool ReserveAt(uintptr_t address, size_t size) {
  Initialize();
  const size_t begin = PageOf(address);
  const size_t end = begin + size / kPageSize;
  const size_t present_end = std::min(end, EndOfMemory());
  if (free_pages.Find(begin, present_end, false) != present_end || !GrowTo(end)) return false;
  free_pages.Assign(begin, end, false);
  reserved_bytes += size;
  return true;
}

void Commit(uintptr_t address, size_t size, Contents contents) {
  const size_t begin = PageOf(address);
  const size_t end = PageOf(address + size);
  for (size_t page = begin; contents == Contents::kZeros && page < end;) {
    const size_t first = used_pages.Find(page, end, true);
    page = used_pages.Find(first, end, false);
    ZeroSparsely({PointerTo(AddressOf(first)), (page - first) * kPageSize});
  }
  used_pages.Assign(begin, end, true);
}

void Release(uintptr_t address, size_t size) {
  free_pages.Assign(PageOf(address), PageOf(address + size), true);
  lowest_free = std::min(lowest_free, PageOf(address));
  reserved_bytes -= size;
}

void Keep(uintptr_t address, size_t size) {
  kept_begin = PageOf(address);
  kept_end = PageOf(address + std::min(size, kMostKeptForMappings));
}

PageRun RunAt(uintptr_t address, size_t most) {
  Initialize();
  const size_t begin = PageOf(address);
  const size_t end = std::min(begin + most / kPageSize, EndOfMemory());
  if (begin >= end) return {PageOwner::kNone, most};
  const auto run_to = [&](PageOwner owner, size_t page) {
    return PageRun{owner, (page - begin) * kPageSize};
  };
  if (const size_t page = free_pages.Find(begin, end, false); page != begin) {
    return run_to(PageOwner::kNone, page);
  }
  if (const size_t page = kernel_pages.Find(begin, end, false); page != begin) {
    return run_to(PageOwner::kKernel, page);
  }
  return run_to(PageOwner::kProgram,
                kernel_pages.Find(begin, free_pages.Find(begin, end, true), true));
}

size_t Reserved() { return reserved_bytes; }

}  // namespace kernel::page_allocator

namespace kernel {

void* AllocatePages(size_t size, Contents contents) {
  using namespace page_allocator;
  const uintptr_t address = Reserve(size, Purpose::kHeap);
  if (address == 0) return nullptr;
  reserved_bytes -= size;
  Commit(address, size, contents);
  host::MarkCards(address, size);
  kernel_pages.Assign(PageOf(address), PageOf(address + size), true);
  return PointerTo(address);
}

void FreePages(void* pages, size_t size) {
  using namespace page_allocator;
  const auto address = reinterpret_cast<uintptr_t>(pages);
  kernel_pages.Assign(PageOf(address), PageOf(address + size), false);
  reserved_bytes += size;
  Release(address, size);
}

}  // namespace kernel
