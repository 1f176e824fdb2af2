// Replaces mm/pages.cc: the pages are those of the calling thread's address space.

#include "mm/pages.h"

#include <algorithm>

#include "host/instances.h"
#include "shared/mm/address_space.h"

namespace kernel {
namespace {

Range RangeAt(uintptr_t address, size_t size) { return {address, address + size}; }

}  // namespace

uintptr_t ReservePages(size_t size, Purpose purpose) {
  return CurrentAddressSpace().Reserve(size, purpose);
}

bool ReservePagesAt(uintptr_t address, size_t size, Placement placement) {
  return CurrentAddressSpace().ReserveAt(RangeAt(address, size), placement);
}

void CommitPages(uintptr_t address, size_t size, Contents contents) {
  CurrentAddressSpace().Commit(RangeAt(address, size), contents);
}

void ReleasePages(uintptr_t address, size_t size) {
  NoteProtection(address, address + size);
  CurrentAddressSpace().Unreserve(RangeAt(address, size));
}

void ZeroPages(uintptr_t address, size_t size) { CurrentAddressSpace().Zero(address, size); }

void CopyPages(uintptr_t to, uintptr_t from, size_t size) {
  AddressSpace& space = CurrentAddressSpace();
  space.Activate();
  host::Copy({space.instance(), to}, {space.instance(), from}, size);
  space.residence().instance->NoteWrite(RangeAt(to, size));
}

unsigned ForkAdviceAt(uintptr_t address) {
  return CurrentAddressSpace().fork_advice().FirstIn(RangeAt(address, 1)).value;
}

void SetForkAdvice(uintptr_t address, size_t size, unsigned bits, bool set) {
  CurrentAddressSpace().fork_advice().Update(RangeAt(address, size), [&](uint32_t advice) {
    return set ? advice | bits : advice & ~bits;
  });
}

void KeepForMappings(uintptr_t address, size_t size) {
  CurrentAddressSpace().Keep(RangeAt(address, std::min(size, kMaxKeptForMappings)));
}

PageRun PageRunAt(uintptr_t address, size_t most) {
  return CurrentAddressSpace().RunAt(RangeAt(address, most));
}

size_t ReservedBytes() { return CurrentAddressSpace().size() - StaticBytes(); }

size_t StaticBytes() { return CurrentAddressSpace().static_size(); }

size_t ProgramMemorySize() { return CurrentAddressSpace().memory_size(); }

ChunkedArray<Region>& RegionTable() { return CurrentAddressSpace().regions(); }

Protection& CurrentProtection() { return CurrentAddressSpace().protection(); }

}  // namespace kernel
