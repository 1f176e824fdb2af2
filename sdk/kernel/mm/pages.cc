// The program's pages where the kernel is linked into it. shared/mm/pages.cc replaces this file.

#include "mm/pages.h"

#include "host/memory.h"
#include "mm/mappings.h"
#include "mm/page_allocator.h"
#include "mm/protection.h"
#include "mm/sparse.h"

namespace kernel {

using page_allocator::PointerTo;

uintptr_t ReservePages(size_t size, Purpose purpose) {
  return page_allocator::Reserve(size, purpose);
}

bool ReservePagesAt(uintptr_t address, size_t size, Placement /*placement*/) {
  return page_allocator::ReserveAt(address, size);
}

void CommitPages(uintptr_t address, size_t size, Contents contents) {
  page_allocator::Commit(address, size, contents);
  host::MarkCards(address, size);
}

void ReleasePages(uintptr_t address, size_t size) {
  NoteProtection(address, address + size);
  page_allocator::Release(address, size);
}

void ZeroPages(uintptr_t address, size_t size) { ZeroSparsely({PointerTo(address), size}); }

void CopyPages(uintptr_t to, uintptr_t from, size_t size) {
  CopySparsely(PointerTo(to), {PointerTo(from), size});
}

unsigned ForkAdviceAt(uintptr_t /*address*/) { return 0; }

void SetForkAdvice(uintptr_t /*address*/, size_t /*size*/, unsigned /*bits*/, bool /*set*/) {}

void KeepForMappings(uintptr_t address, size_t size) { page_allocator::Keep(address, size); }

PageRun PageRunAt(uintptr_t address, size_t most) { return page_allocator::RunAt(address, most); }

size_t ReservedBytes() { return page_allocator::Reserved(); }

size_t StaticBytes() { return host::SpareMemoryBegin(); }

size_t ProgramMemorySize() { return host::MemorySize(); }

ChunkedArray<Region>& RegionTable() {
  static constinit ChunkedArray<Region> regions;
  return regions;
}

Protection& CurrentProtection() {
  static constinit Protection protection;
  return protection;
}

}  // namespace kernel
