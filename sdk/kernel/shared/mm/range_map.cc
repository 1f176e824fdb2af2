#include "shared/mm/range_map.h"

#include <algorithm>

namespace kernel {

RangeMap::Run RangeMap::FirstIn(Range range) const {
  const size_t next = After(range.begin);
  if (next < steps_.size()) range.end = std::min(range.end, steps_[next].begin);
  return {range, ValueBefore(next)};
}

size_t RangeMap::CountUsed(Range range) const {
  size_t count = 0;
  ForEach(range, [&](Run run) { count += run.value != 0 ? run.size() : 0; });
  return count;
}

uintptr_t RangeMap::FirstGap(uintptr_t from, size_t size) const {
  for (size_t next = After(from); next < steps_.size(); from = steps_[next++].begin) {
    if (ValueBefore(next) == 0 && steps_[next].begin - from >= size) break;
  }
  return from;
}

size_t RangeMap::After(uintptr_t address) const {
  const auto is_before = [&](const Step& step) { return step.begin <= address; };
  return std::partition_point(steps_.begin(), steps_.end(), is_before) - steps_.begin();
}

size_t RangeMap::SplitAt(uintptr_t address) {
  const size_t next = After(address);
  if (next > 0 && steps_[next - 1].begin == address) return next - 1;
  steps_.insert(steps_.begin() + static_cast<ptrdiff_t>(next), {address, ValueBefore(next)});
  return next;
}

void RangeMap::Join(size_t first, size_t last) {
  size_t kept = first;
  for (size_t i = first; i <= last; ++i) {
    if (steps_[i].value != ValueBefore(kept)) steps_[kept++] = steps_[i];
  }
  steps_.erase(steps_.begin() + static_cast<ptrdiff_t>(kept),
               steps_.begin() + static_cast<ptrdiff_t>(last + 1));
}

}  // namespace kernel
