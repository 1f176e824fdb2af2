// Where the kernel is linked into the program. shared/mm/page_handle.cc replaces this file.

#include "mm/page_handle.h"

#include "mm/page_allocator.h"
#include "mm/sparse.h"

namespace kernel {

using page_allocator::PointerTo;

PageHandle PageHandle::At(UserAddress address) { return {nullptr, address}; }

void PageHandle::Commit(size_t at, size_t size) const {
  page_allocator::Commit(start + at, size, Contents::kZeros);
}

ConstBytes PageHandle::Peek(size_t at, size_t size) const { return {PointerTo(start + at), size}; }

void PageHandle::Write(size_t at, ConstBytes bytes) const {
  CopySparsely(PointerTo(start + at), bytes);
}

void PageHandle::Zero(size_t at, size_t size) const { ZeroSparsely({PointerTo(start + at), size}); }

}  // namespace kernel
