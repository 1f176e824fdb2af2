// A range of addresses or offsets.

#ifndef BACKTAB_KERNEL_BASE_RANGE_H_
#define BACKTAB_KERNEL_BASE_RANGE_H_

#include <cstddef>
#include <cstdint>

namespace kernel {

// Half-open.
struct Range {
  uintptr_t begin = 0;
  uintptr_t end = 0;

  bool empty() const { return begin >= end; }
  size_t size() const { return empty() ? 0 : end - begin; }
  bool Contains(uintptr_t address) const { return begin <= address && address < end; }
};

inline Range Intersect(Range a, Range b) {
  return {a.begin > b.begin ? a.begin : b.begin, a.end < b.end ? a.end : b.end};
}

}  // namespace kernel

#endif  // BACKTAB_KERNEL_BASE_RANGE_H_
