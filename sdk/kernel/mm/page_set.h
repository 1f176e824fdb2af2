// A set of page numbers, as one bit for each page of a 32-bit address space. Ranges are half-open.

#ifndef BACKTAB_KERNEL_MM_PAGE_SET_H_
#define BACKTAB_KERNEL_MM_PAGE_SET_H_

#include <cstddef>
#include <cstdint>

namespace kernel {

class PageSet {
 public:
  static constexpr size_t kPages = size_t{1} << 20;
  static constexpr size_t kBits = 64;

  void Assign(size_t begin, size_t end, bool member);

  // The first page of the range whose membership is `member`, or `end`.
  size_t Find(size_t begin, size_t end, bool member) const;

  // The pages from `index * kBits` on, with the first in the lowest bit.
  uint64_t word(size_t index) const { return words_[index]; }

 private:
  uint64_t words_[kPages / kBits] = {};
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_MM_PAGE_SET_H_
