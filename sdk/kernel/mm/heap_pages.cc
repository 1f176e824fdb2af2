#include "mm/heap_pages.h"

#include <cerrno>

#include "mm/pages.h"
#include "process/limits.h"
#include "system_call.h"

namespace kernel {

constinit ByteCounter non_data_bytes = nullptr;

bool MayGrow(size_t address_space, size_t data) {
  const uint64_t reserved = ReservedBytes();
  if (address_space > 0 && StaticBytes() + reserved + address_space > SoftLimit(RLIMIT_AS)) {
    return false;
  }
  const uint64_t limit = SoftLimit(RLIMIT_DATA);
  return data == 0 || reserved + data <= limit ||
         (non_data_bytes != nullptr && reserved - non_data_bytes() + data <= limit);
}

// Returns 0 when there is no memory.
DIRECT_CALL(heap_map, (size_t size, int zeroed)) {
  const uintptr_t address = MayGrow(size, size) ? ReservePages(size, Purpose::kHeap) : 0;
  if (address != 0) CommitPages(address, size, zeroed != 0 ? Contents::kZeros : Contents::kAny);
  return static_cast<long>(address);
}

DIRECT_CALL(heap_unmap, (UserAddress address, size_t size)) {
  ReleasePages(address, size);
  return 0;
}

// Shrinks a block, or extends it in place. Returns whether it could.
DIRECT_CALL(heap_resize, (UserAddress address, size_t old_size, size_t new_size)) {
  if (new_size <= old_size) {
    ReleasePages(address + new_size, old_size - new_size);
    return 1;
  }
  const size_t more = new_size - old_size;
  if (!MayGrow(more, more) || !ReservePagesAt(address + old_size, more, Placement::kPreferred)) {
    return 0;
  }
  CommitPages(address + old_size, more, Contents::kAny);
  return 1;
}

// Reserves pages at the address, or anywhere if that is 0. Returns their address or 0.
DIRECT_CALL(heap_reserve, (UserAddress address, size_t size)) {
  if (!MayGrow(size, size)) return 0;
  if (address == 0) return static_cast<long>(ReservePages(size, Purpose::kHeap));
  return ReservePagesAt(address, size, Placement::kPreferred) ? static_cast<long>(address) : 0;
}

// Makes reserved pages usable, with zeros.
DIRECT_CALL(heap_commit, (UserAddress address, size_t size)) {
  CommitPages(address, size, Contents::kZeros);
  return 0;
}

// Takes the arguments of mmap2, of which only the size matters.
DIRECT_CALL(mmap_anonymous, (UserAddress /*address*/, size_t size)) {
  const long address = Call_heap_map(WholePages(size), 1);
  return address != 0 ? address : -ENOMEM;
}

}  // namespace kernel
