// The linear memory of the unit tests: a reservation whose accessible part grows.

#include "host/memory.h"

#include <sys/mman.h>

#include "base/check.h"
#include "host/process.h"

namespace kernel::host {
namespace {

constexpr size_t kInitialSize = 4 * kMemoryUnit;

size_t memory_size = kInitialSize;

}  // namespace

uintptr_t MemoryStart() {
  static void* const start = [] {
    void* const pages =
        mmap(nullptr, kMostMemory, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    KERNEL_CHECK(pages != MAP_FAILED && mprotect(pages, kInitialSize, PROT_READ | PROT_WRITE) == 0);
    return pages;
  }();
  return reinterpret_cast<uintptr_t>(start);
}

size_t MemorySize() { return memory_size; }

size_t MainStackSize() { return kMemoryUnit; }

size_t SpareMemoryBegin() { return 3 * kMemoryUnit + 100; }

size_t SpareMemoryEnd() { return kInitialSize; }

void MarkCards(uintptr_t /*address*/, size_t /*size*/) {}

bool GrowMemory(size_t size) {
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  void* const end = reinterpret_cast<void*>(MemoryStart() + memory_size);
  if (size > kMostMemory - memory_size || mprotect(end, size, PROT_READ | PROT_WRITE) != 0) {
    return false;
  }
  memory_size += size;
  return true;
}

}  // namespace kernel::host
