// Where the kernel is linked into the program. shared/mm/page_handle.cc replaces this file.

#include "mm/page_handle.h"

#include <cstring>

#include "host/memory.h"
#include "mm/card_marks.h"
#include "mm/page_allocator.h"
#include "mm/page_set.h"
#include "mm/sparse.h"

namespace kernel {
namespace {

constinit PageSet changed_pages;

size_t PageNumber(uintptr_t address) { return (address - host::MemoryStart()) / kPageSize; }

// All other uses of pages mark them, so those without a mark are zero.
CardMarks OwnMarks() { return {reinterpret_cast<uintptr_t>(host::card_table), host::card_format}; }

// A small card is less than a page.
Range PagesAround(Range range) { return {range.begin & ~(kPageSize - 1), WholePages(range.end)}; }

}  // namespace

using page_allocator::PointerTo;

void CardMarks::Read(size_t card, Bytes marks) const {
  std::memcpy(marks.data(), PointerTo(table + card), marks.size());
}

void CardMarks::Write(size_t card, ConstBytes marks) const {
  std::memcpy(PointerTo(table + card), marks.data(), marks.size());
}

PageHandle PageHandle::At(UserAddress address) { return {nullptr, address}; }

void PageHandle::Commit(size_t at, size_t size) const {
  OwnMarks().ForEachMarked({start + at, start + at + size}, [](Range part) {
    const Range pages = PagesAround(part);
    page_allocator::Commit(pages.begin, pages.size(), Contents::kZeros);
  });
  page_allocator::Commit(start + at, size, Contents::kAny);
}

ConstBytes PageHandle::Peek(size_t at, size_t size) const { return {PointerTo(start + at), size}; }

void PageHandle::Write(size_t at, ConstBytes bytes) const {
  CopySparsely(PointerTo(start + at), bytes);
}

void PageHandle::Zero(size_t at, size_t size) const {
  OwnMarks().ForEachMarked({start + at, start + at + size},
                           [](Range part) { ZeroSparsely({PointerTo(part.begin), part.size()}); });
}

void PageHandle::CollectStores(Range places) const {
  OwnMarks().TakeNew({start + places.begin, start + places.end},
                     [](Range stored) { At(0).SetChanged(PagesAround(stored), true); });
}

void PageHandle::SetChanged(Range places, bool changed) const {
  changed_pages.Assign(PageNumber(start + places.begin), PageNumber(start + places.end), changed);
}

Range PageHandle::FirstChanged(Range places) const {
  const size_t end = PageNumber(start + places.end);
  const size_t first = changed_pages.Find(PageNumber(start + places.begin), end, true);
  const auto place_of = [&](size_t page) { return (page - PageNumber(start)) * kPageSize; };
  return {place_of(first), place_of(changed_pages.Find(first, end, false))};
}

}  // namespace kernel
