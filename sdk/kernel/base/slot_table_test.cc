#include "base/slot_table.h"

#include <gtest/gtest.h>

#include <random>
#include <set>

namespace kernel {
namespace {

TEST(SlotTable, GivesTheLowestFreeNumberAndEndsAtTheHighestUsed) {
  constexpr unsigned kSeed = 1;
  SCOPED_TRACE(testing::Message() << "seed " << kSeed);
  std::minstd_rand random(kSeed);  // NOLINT(bugprone-random-generator-seed)
  int target = 0;
  SlotTable<int*> table;
  std::set<size_t> used;
  for (int step = 0; step < 5000; ++step) {
    if (const size_t number = random() % 12; used.erase(number) == 1) {
      ASSERT_EQ(table.Take(number), &target);
    } else if (used.size() < 12) {
      size_t lowest = 0;
      while (!used.insert(lowest).second) ++lowest;
      ASSERT_EQ(table.Add(&target), lowest);
    }
    ASSERT_EQ(table.slots().size(), used.empty() ? 0 : *used.rbegin() + 1);
  }
}

}  // namespace
}  // namespace kernel
