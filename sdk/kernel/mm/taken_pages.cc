#include "mm/taken_pages.h"

#include <algorithm>
#include <bit>

namespace kernel {
namespace {

constexpr size_t kWordPages = PageSet::kBits;

}  // namespace

void TakenPages::Assign(size_t begin, size_t end, bool taken) {
  pages_.Assign(begin, end, taken);
  if (!taken) lowest_free_ = std::min(lowest_free_, begin);
  for (size_t word = begin / kWordPages; word * kWordPages < end; ++word) {
    for (size_t node = (kFirstLeaf + word) / 2; nodes_[node].current; node /= 2) nodes_[node] = {};
  }
}

size_t TakenPages::FirstGap(size_t from, size_t count) {
  lowest_free_ = Search(lowest_free_, 1);
  return Search(std::max(from, lowest_free_), count);
}

TakenPages::Gaps TakenPages::GapsIn(uint64_t word) {
  const auto first = static_cast<uint32_t>(std::countr_zero(word));
  uint32_t longest = first;
  // Each round drops the lowest gap and the taken pages before it.
  for (uint64_t free = ~word; word != 0 && free != 0;) {
    free >>= std::countr_zero(free);
    const int length = std::countr_one(free);
    longest = std::max(longest, static_cast<uint32_t>(length));
    free >>= length;
  }
  return {first, static_cast<uint32_t>(std::countl_zero(word)), longest, true};
}

TakenPages::Gaps TakenPages::GapsOf(size_t node, size_t size) {
  if (node >= kFirstLeaf) return GapsIn(pages_.word(node - kFirstLeaf));
  if (nodes_[node].current) return nodes_[node];
  const size_t half = size / 2;
  const Gaps low = GapsOf(2 * node, half);
  const Gaps high = GapsOf(2 * node + 1, half);
  const auto middle = static_cast<uint32_t>(low.last + high.first);
  return nodes_[node] = {low.first == half ? middle : static_cast<uint32_t>(low.first),
                         high.last == half ? middle : static_cast<uint32_t>(high.last),
                         std::max(middle, std::max<uint32_t>(low.longest, high.longest)), true};
}

size_t TakenPages::Search(size_t from, size_t count) {
  // The nodes are visited from left to right. `from` is the beginning of the gap that reaches up to
  // `begin`, the next node's first page.
  for (size_t begin = from - from % kWordPages, size = kWordPages;;) {
    if (size == kWordPages) {
      // The gaps of a word are tried one by one, and most searches end at the first.
      const size_t end = begin + kWordPages;
      while (from < end) {
        const size_t limit = std::min(from + count, end);
        const size_t taken = Find(std::max(from, begin), limit, true);
        if (taken == from + count) return from;
        if (taken == limit) break;
        from = Find(taken, end, false);
      }
    } else {
      const Gaps gaps = GapsOf((PageSet::kPages + begin) / size, size);
      if (begin + gaps.first - from >= count) return from;
      if (gaps.longest >= count) {
        size /= 2;
        continue;
      }
      if (gaps.last < size) from = begin + size - gaps.last;
    }
    begin += size;
    if (begin >= PageSet::kPages || begin - from >= count) return from;
    // The largest node that begins there.
    size = begin & -begin;
  }
}

}  // namespace kernel
