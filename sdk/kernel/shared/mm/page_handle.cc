// Replaces mm/page_handle.cc.

#include "mm/page_handle.h"

#include "shared/mm/address_space.h"

namespace kernel {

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

}  // namespace kernel
