// Replaces mm/page_handle.cc.

#include "mm/page_handle.h"

#include "mm/card_marks.h"
#include "shared/mm/address_space.h"

namespace kernel {

void CardMarks::Read(size_t card, Bytes marks) const {
  host::Copy(host::KernelLocation(marks.data()), {instance, table + card}, marks.size());
}

void CardMarks::Write(size_t card, ConstBytes marks) const {
  host::Copy({instance, table + card}, host::KernelLocation(marks.data()), marks.size());
}

PageHandle PageHandle::At(UserAddress address) {
  return {&CurrentAddressSpace().private_segment(), address};
}

void PageHandle::Commit(size_t at, size_t size) const {
  Zero(at, size);
  segment->Commit({start + at, start + at + size}, Contents::kZeros);
}

ConstBytes PageHandle::Peek(size_t at, size_t size) const {
  static constinit uint8_t page[kPageSize] = {};
  segment->Read(start + at, {page, size});
  return {page, size};
}

void PageHandle::Write(size_t at, ConstBytes bytes) const { segment->Write(start + at, bytes); }

void PageHandle::Zero(size_t at, size_t size) const {
  segment->Zero({start + at, start + at + size});
}

// A shared view has a segment of its own, so its places are offsets.
void PageHandle::CollectStores(Range places) const { segment->CollectStores(places); }

void PageHandle::SetChanged(Range places, bool changed) const {
  segment->SetChanged(places, changed);
}

Range PageHandle::FirstChanged(Range places) const { return segment->FirstChanged(places); }

}  // namespace kernel
