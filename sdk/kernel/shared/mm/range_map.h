// A number for every address, stored as a step function. It starts as 0 everywhere.

#ifndef BACKTAB_KERNEL_SHARED_MM_RANGE_MAP_H_
#define BACKTAB_KERNEL_SHARED_MM_RANGE_MAP_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>

#include "base/chunked_array.h"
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
  // It looks at every gap before that; mm/taken_pages.h is for frequent searches.
  uintptr_t FirstGap(uintptr_t from, size_t size) const;

  // The address from which on all are 0.
  uintptr_t End() const { return steps_.empty() ? 0 : steps_.back().begin; }

  // Replaces each value in the range by what `change` returns for it.
  template <typename Change>
  void Update(Range range, Change change) {
    if (range.empty()) return;
    Iterator step = After(range.begin);
    // The values before the step, as they were and as they have become.
    uint32_t old_value = ValueBefore(step);
    if (step != steps_.begin() && std::prev(step)->begin == range.begin) --step;
    uint32_t new_value = ValueBefore(step);
    for (uintptr_t address = range.begin;;) {
      const bool has_step = step != steps_.end() && step->begin == address;
      if (has_step) old_value = step->value;
      const uint32_t value = address < range.end ? change(old_value) : old_value;
      if (value == new_value) {
        if (has_step) step = steps_.Erase(step);
      } else {
        if (!has_step) step = steps_.Insert(step, {address, value});
        step->value = new_value = value;
        ++step;
      }
      if (address == range.end) return;
      address = step != steps_.end() ? std::min(step->begin, range.end) : range.end;
    }
  }

  void Assign(Range range, uint32_t value) {
    Update(range, [value](uint32_t) { return value; });
  }

 private:
  struct Step {
    uintptr_t begin;
    uint32_t value;
  };

  using Iterator = ChunkedArray<Step>::Iterator;

  // The first step that begins after the address.
  Iterator After(uintptr_t address) const;
  uint32_t ValueBefore(Iterator step) const { return step != steps_.begin() ? (--step)->value : 0; }

  // Sorted, and each changes the value.
  ChunkedArray<Step> steps_;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_MM_RANGE_MAP_H_
