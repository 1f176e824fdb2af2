#include "shared/mm/range_map.h"

#include <algorithm>

namespace kernel {

RangeMap::Run RangeMap::FirstIn(Range range) const {
  const Iterator next = After(range.begin);
  if (next != steps_.end()) range.end = std::min(range.end, next->begin);
  return {range, ValueBefore(next)};
}

size_t RangeMap::CountUsed(Range range) const {
  size_t count = 0;
  ForEach(range, [&](Run run) { count += run.value != 0 ? run.size() : 0; });
  return count;
}

uintptr_t RangeMap::FirstGap(uintptr_t from, size_t size) const {
  for (Iterator next = After(from); next != steps_.end(); from = next++->begin) {
    if (ValueBefore(next) == 0 && next->begin - from >= size) break;
  }
  return from;
}

RangeMap::Iterator RangeMap::After(uintptr_t address) const {
  return steps_.PartitionPoint([&](const Step& step) { return step.begin <= address; });
}

}  // namespace kernel
