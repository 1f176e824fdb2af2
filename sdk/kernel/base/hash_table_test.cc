#include "base/hash_table.h"

#include <gtest/gtest.h>

#include <vector>

namespace kernel {
namespace {

struct Keyed : ListNode<> {
  uint32_t key = 0;
};

uint32_t KeyOf(const Keyed& entry) { return entry.key; }

TEST(HashTable, KeepsBucketsShortAndEqualKeysInOrderWhileItGrows) {
  static HashTable<Keyed, KeyOf> table;
  // Consecutive ids, and words on stacks of 1 MiB.
  for (const uint32_t stride : {1U, 1U << 20}) {
    std::vector<Keyed> entries(4000);
    for (uint32_t i = 0; i < entries.size(); ++i) {
      entries[i].key = i / 2 * stride;
      table.Reserve(i + 1);
      table.Add(entries[i]);
    }
    for (size_t i = 0; i < entries.size(); i += 2) {
      std::vector<const Keyed*> found;
      int length = 0;
      for (const Keyed& entry : table.BucketOf(entries[i].key)) {
        ++length;
        if (entry.key == entries[i].key) found.push_back(&entry);
      }
      ASSERT_EQ(found, (std::vector<const Keyed*>{&entries[i], &entries[i + 1]}));
      ASSERT_LE(length, 8);
    }
  }
}

}  // namespace
}  // namespace kernel
