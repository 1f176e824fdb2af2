// The pages of an address space that are taken, and the search for a gap between them.
//
// A binary tree over the bitmap knows the longest gap below each node, so the search takes
// logarithmic time however many gaps are too short. A change only marks nodes as stale, and the
// next search that needs them computes them. Memory that is all zeros is an empty set.

#ifndef BACKTAB_KERNEL_MM_TAKEN_PAGES_H_
#define BACKTAB_KERNEL_MM_TAKEN_PAGES_H_

#include <cstddef>
#include <cstdint>

#include "mm/page_set.h"

namespace kernel {

class TakenPages {
 public:
  // As in PageSet.
  void Assign(size_t begin, size_t end, bool taken);
  size_t Find(size_t begin, size_t end, bool taken) const { return pages_.Find(begin, end, taken); }

  // The lowest page from `from` on at which `count` pages are free. The last gap has no end.
  size_t FirstGap(size_t from, size_t count);

 private:
  // The lengths of gaps among the pages of a node.
  struct Gaps {
    uint64_t first : 21;  // the one at its beginning, or 0
    uint64_t last : 21;   // the one at its end, or 0
    uint64_t longest : 21;
    uint64_t current : 1;  // If a node is stale, so are those above it.
  };

  // The children of node n are 2n and 2n + 1. From this number on, nodes are the bitmap's words.
  static constexpr size_t kFirstLeaf = PageSet::kPages / PageSet::kBits;

  static Gaps GapsIn(uint64_t word);
  // `size` is the node's number of pages.
  Gaps GapsOf(size_t node, size_t size);
  size_t Search(size_t from, size_t count);

  PageSet pages_;
  Gaps nodes_[kFirstLeaf] = {};
  // No page below this one is free.
  size_t lowest_free_ = 0;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_MM_TAKEN_PAGES_H_
