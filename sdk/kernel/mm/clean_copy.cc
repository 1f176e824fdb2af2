#include "mm/clean_copy.h"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include "mm/pages.h"
#include "mm/sparse.h"

namespace kernel {
namespace {

constinit bool is_ending = false;

uint8_t* LendZeros() {
  static constinit uint8_t page[kPageSize] = {};
  std::memset(page, 0, sizeof page);
  return page;
}

}  // namespace

void CleanCopy::ExpectEnd() { is_ending = true; }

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
  if (uint8_t* const bytes = Find(at)) return bytes;
  auto* const page = static_cast<uint8_t*>(AllocatePages(kPageSize, Contents::kZeros));
  if (page == nullptr) return is_ending ? LendZeros() + at % kPageSize : nullptr;
  if (!table_) table_ = MakeRef<Table>();
  const size_t index = first_page_ + at / kPageSize;
  if (index >= table_->pages.size()) table_->pages.resize(index + 1);
  table_->pages[index] = page;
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
