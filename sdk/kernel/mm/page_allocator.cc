#include "mm/page_allocator.h"

#include <algorithm>

#include "host/memory.h"
#include "mm/page_set.h"
#include "mm/sparse.h"
#include "mm/taken_pages.h"

namespace kernel::page_allocator {
namespace {

constexpr size_t kMostPages = host::kMostMemory / kPageSize;

// Each growth makes the host replace its views of the memory, so small steps are avoided.
constexpr size_t kSmallestGrowth = size_t{1} << 20;
constexpr size_t kLargestSpareGrowth = size_t{64} << 20;

constinit TakenPages taken_pages;
constinit PageSet kernel_pages;
// Pages that have been committed at some time. All other pages of the allocator are zero.
constinit PageSet used_pages;
// The end of the memory when the allocator last looked. 0 before the first use.
constinit size_t known_end = 0;
constinit size_t reserved_bytes = 0;
// The pages of Keep.
constinit size_t kept_begin = 0;
constinit size_t kept_end = 0;

size_t PageOf(uintptr_t address) { return (address - host::MemoryStart()) / kPageSize; }
uintptr_t AddressOf(size_t page) { return host::MemoryStart() + page * kPageSize; }
size_t EndOfMemory() { return host::MemorySize() / kPageSize; }

// Takes note of the memory that the program had at its start, or has grown by itself.
void NoteForeignPages() {
  if (known_end == 0) {
    taken_pages.Assign(0, WholePages(host::SpareMemoryBegin()) / kPageSize, true);
    known_end = host::SpareMemoryEnd() / kPageSize;
  }
  const size_t end = EndOfMemory();
  if (known_end != end) taken_pages.Assign(known_end, end, true);
  known_end = end;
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
  known_end = EndOfMemory();
  return true;
}

}  // namespace

uintptr_t Reserve(size_t size, Purpose purpose) {
  if (size == 0 || size > host::kMostMemory) return 0;
  NoteForeignPages();
  const size_t count = size / kPageSize;
  const size_t first = taken_pages.FirstGap(0, count);
  if (purpose == Purpose::kHeap && first < kept_end && kept_begin < first + count) {
    const uintptr_t later = AddressOf(taken_pages.FirstGap(kept_end, count));
    if (ReserveAt(later, size)) return later;
  }
  return ReserveAt(AddressOf(first), size) ? AddressOf(first) : 0;
}

bool ReserveAt(uintptr_t address, size_t size) {
  NoteForeignPages();
  const size_t begin = PageOf(address);
  const size_t end = begin + size / kPageSize;
  const size_t present_end = std::min(end, EndOfMemory());
  if (taken_pages.Find(begin, present_end, true) != present_end || !GrowTo(end)) return false;
  taken_pages.Assign(begin, end, true);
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
  taken_pages.Assign(PageOf(address), PageOf(address + size), false);
  reserved_bytes -= size;
}

void Keep(uintptr_t address, size_t size) {
  kept_begin = PageOf(address);
  kept_end = PageOf(address + std::min(size, kMaxKeptForMappings));
}

PageRun RunAt(uintptr_t address, size_t most) {
  NoteForeignPages();
  const size_t begin = PageOf(address);
  const size_t end = std::min(begin + most / kPageSize, EndOfMemory());
  if (begin >= end) return {PageOwner::kNone, most};
  const auto run_to = [&](PageOwner owner, size_t page) {
    return PageRun{owner, (page - begin) * kPageSize};
  };
  if (const size_t page = taken_pages.Find(begin, end, true); page != begin) {
    return run_to(PageOwner::kNone, page);
  }
  if (const size_t page = kernel_pages.Find(begin, end, false); page != begin) {
    return run_to(PageOwner::kKernel, page);
  }
  return run_to(PageOwner::kProgram,
                kernel_pages.Find(begin, taken_pages.Find(begin, end, false), true));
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
