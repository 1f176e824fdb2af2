// A number for every address, stored as a step function. It starts as 0 everywhere.

#ifndef BACKTAB_KERNEL_SHARED_MM_RANGE_MAP_H_
#define BACKTAB_KERNEL_SHARED_MM_RANGE_MAP_H_

#include <cstddef>
#include <cstdint>

#include "base/containers.h"
#include "base/range.h"

namespace kernel {

class RangeMap {
 public:
  struct Run : Range {
    uint32_t value;
  };

  // The addresses from the beginning of `range` on that have one value, cut to the range.
  Run FirstIn(Range range) const;

  // Calls `visit` with each Run of the range, also those of 0. It may change the map.
  template <typename Visit>
  void ForEach(Range range, Visit visit) const {
    while (!range.empty()) {
      const Run run = FirstIn(range);
      visit(run);
      range.begin = run.end;
    }
  }

  // How many addresses of the range have a value other than 0.
  size_t CountUsed(Range range) const;

  // The lowest address from `from` on at which `size` addresses are 0. The last gap has no end.
  uintptr_t FirstGap(uintptr_t from, size_t size) const;

  // The address from which on all are 0.
  uintptr_t End() const { return steps_.empty() ? 0 : steps_.back().begin; }

  // Replaces each value in the range by what `change` returns for it.
  template <typename Change>
  void Update(Range range, Change change) {
    if (range.empty()) return;
    const size_t first = SplitAt(range.begin);
    const size_t last = SplitAt(range.end);
    for (size_t i = first; i < last; ++i) steps_[i].value = change(steps_[i].value);
    Join(first, last);
  }

  void Assign(Range range, uint32_t value) {
    Update(range, [value](uint32_t) { return value; });
  }

 private:
  struct Step {
    uintptr_t begin;
    uint32_t value;
  };

  // The index of the first step that begins after the address.
  size_t After(uintptr_t address) const;
  uint32_t ValueBefore(size_t index) const { return index > 0 ? steps_[index - 1].value : 0; }
  size_t SplitAt(uintptr_t address);
  void Join(size_t first, size_t last);

  // Sorted, and each changes the value.
  Vector<Step> steps_;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_MM_RANGE_MAP_H_
