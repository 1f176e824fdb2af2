#include "mm/taken_pages.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <random>
#include <vector>

#include "tests/support/seeds.h"

namespace kernel {
namespace {

size_t FirstGapIn(const std::vector<char>& taken, size_t from, size_t count) {
  for (size_t page = from; page < taken.size() && page < from + count; ++page) {
    if (taken[page] != 0) from = page + 1;
  }
  return from;
}

TEST(TakenPages, FindsTheSameGapsAsAScan) {
  constexpr size_t kPages = 4000;
  for (const uint64_t seed : TestSeeds(4)) {
    std::mt19937 random(seed);
    const auto length = [&] { return 1 + random() % (size_t{2} << random() % 9); };
    const auto pages = std::make_unique<TakenPages>();
    std::vector<char> model(kPages);
    for (int step = 0; step < 1000; ++step) {
      const size_t begin = random() % kPages;
      const size_t end = std::min(kPages, begin + length());
      const bool taken = random() % 3 != 0;
      pages->Assign(begin, end, taken);
      std::fill(model.data() + begin, model.data() + end, taken);
      const size_t from = random() % 2 == 0 ? 0 : random() % kPages;
      const size_t count = length();
      ASSERT_EQ(pages->FirstGap(from, count), FirstGapIn(model, from, count))
          << "seed " << seed << ", step " << step;
    }
  }
}

TEST(TakenPages, TheLastGapHasNoEnd) {
  const auto pages = std::make_unique<TakenPages>();
  EXPECT_EQ(pages->FirstGap(0, PageSet::kPages), 0U);
  pages->Assign(1, PageSet::kPages - 16, true);
  EXPECT_EQ(pages->FirstGap(0, 1), 0U);
  EXPECT_EQ(pages->FirstGap(0, 17), PageSet::kPages - 16);
}

}  // namespace
}  // namespace kernel
