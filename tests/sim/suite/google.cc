#include <gtest/gtest.h>

#include <cstdlib>
#include <thread>

TEST(Fails, Race) {
  int count = 0;
  std::thread other([&] { ++count; });
  ++count;
  other.join();
  EXPECT_EQ(count, 2);
}

TEST(Passes, Death) { EXPECT_DEATH(std::abort(), ""); }

TEST(Passes, DeathAfterExec) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  EXPECT_EXIT(std::exit(5), testing::ExitedWithCode(5), "");
}

TEST(Skips, Always) { GTEST_SKIP(); }
