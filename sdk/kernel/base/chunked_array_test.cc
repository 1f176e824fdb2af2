#include "base/chunked_array.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <vector>

#include "tests/support/seeds.h"

namespace kernel {
namespace {

TEST(ChunkedArray, RandomChangesAgreeWithAVector) {
  for (const uint64_t seed : TestSeeds(2)) {
    SCOPED_TRACE(testing::Message() << "seed " << seed);
    std::mt19937 random(seed);
    ChunkedArray<int> array;
    std::vector<int> model;
    // It grows to several chunks, and shrinks to none.
    for (int step = 0; step < 1000 || !model.empty(); ++step) {
      const int key = static_cast<int>(random() % 500);
      const auto expected = std::ranges::lower_bound(model, key);
      const auto found = array.PartitionPoint([&](int each) { return each < key; });
      ASSERT_EQ(std::distance(array.begin(), found), expected - model.begin());
      if (step < 1000 && random() % 4 != 0) {
        model.insert(expected, key);
        ASSERT_EQ(*array.Insert(found, key), key);
      } else if (expected != model.end()) {
        const auto next = model.erase(expected);
        const auto successor = array.Erase(found);
        ASSERT_EQ(std::distance(successor, array.end()), model.end() - next);
      }
      if (step % 100 != 0) continue;
      ChunkedArray<int> copy;
      copy = array;
      ASSERT_TRUE(std::ranges::equal(copy, model));
      ASSERT_TRUE(std::equal(model.rbegin(), model.rend(), std::reverse_iterator(array.end())));
    }
    EXPECT_TRUE(array.empty());
  }
}

TEST(ChunkedArray, AnInsertionMovesFewElements) {
  ChunkedArray<int> array;
  for (int i = 0; i < 5000; ++i) array.Insert(array.end(), i);
  std::vector<const int*> addresses;
  for (const int& each : array) addresses.push_back(&each);
  array.Insert(std::next(array.begin(), 2500), -1);
  const auto has_moved = [&](const int& each) { return each >= 0 && addresses[each] != &each; };
  EXPECT_LE(std::ranges::count_if(array, has_moved), 64);
}

}  // namespace
}  // namespace kernel
