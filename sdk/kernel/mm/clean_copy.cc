#include "mm/clean_copy.h"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include "mm/pages.h"
#include "mm/sparse.h"

namespace kernel {

uint8_t* CleanCopy::Find(size_t at) const {
  const size_t index = first_page_ + at / kPageSize;
  uint8_t* const page = table_ && index < table_->pages.size() ? table_->pages[index] : nullptr;
  return page != nullptr ? page + at % kPageSize : nullptr;
}

const uint8_t* CleanCopy::Peek(size_t at) const {
  static constinit uint8_t zeros[kPageSize] = {};
  const uint8_t* const bytes = Find(at);
  return bytes != nullptr ? bytes : zeros;
}

uint8_t* CleanCopy::Edit(size_t at) {
  if (!table_) table_ = MakeRef<Table>();
  const size_t index = first_page_ + at / kPageSize;
  if (index >= table_->pages.size()) table_->pages.resize(index + 1);
  uint8_t*& page = table_->pages[index];
  if (page == nullptr) page = static_cast<uint8_t*>(AllocatePages(kPageSize, Contents::kZeros));
  return Find(at);
}

long CleanCopy::Write(size_t at, ConstBytes bytes) {
  if (AreEqual(bytes, Peek(at))) return 0;
  uint8_t* const to = Edit(at);
  if (to == nullptr) return -ENOMEM;
  std::memcpy(to, bytes.data(), bytes.size());
  return 0;
}

void CleanCopy::Zero(size_t from, size_t to) {
  if (!table_) return;
  if (uint8_t* const rest = Find(from)) std::memset(rest, 0, WholePages(from) - from);
  const size_t end = std::min(first_page_ + to / kPageSize, table_->pages.size());
  for (size_t index = first_page_ + WholePages(from) / kPageSize; index < end; ++index) {
    if (uint8_t* const page = std::exchange(table_->pages[index], nullptr))
      FreePages(page, kPageSize);
  }
}

CleanCopy CleanCopy::From(size_t at) const {
  CleanCopy upper = *this;
  if (table_) upper.first_page_ += at / kPageSize;
  return upper;
}

}  // namespace kernel
