#include "fd/table.h"

#include <gtest/gtest.h>

#include "testing/event_file.h"

namespace kernel {
namespace {

TEST(DescriptorTable, GivesOutTheLowestFreeNumberBelowItsLimit) {
  DescriptorTable table;
  table.set_limit(4);
  const Ref<File> file = new EventFile;
  EXPECT_EQ(table.Add(file, false, 2), 2);
  EXPECT_EQ(table.Add(file, false), 0);
  EXPECT_EQ(table.Add(file, false), 1);
  EXPECT_EQ(table.Add(file, false), 3);
  EXPECT_FALSE(table.HasRoom());
  EXPECT_EQ(table.Add(file, false), -EMFILE);
  EXPECT_EQ(table.Close(1), 0);
  EXPECT_EQ(table.Close(1), -EBADF);
  EXPECT_EQ(table.Close(-1), -EBADF);
  EXPECT_EQ(table.Add(file, false), 1);
}

TEST(DescriptorTable, KeepsCloseOnExecPerDescriptorAndReleasesWhatItReplaces) {
  DescriptorTable table;
  const Ref<File> file = new EventFile;
  table.Replace(5, file, true);
  table.Replace(6, file, false);
  EXPECT_TRUE(table.close_on_exec(5));
  EXPECT_FALSE(table.close_on_exec(6));
  table.Replace(5, new EventFile, false);
  EXPECT_FALSE(table.close_on_exec(5));
  EXPECT_EQ(file->references(), 2);
}

TEST(DescriptorTable, FindsEachFreeNumberAmongFullGroups) {
  constexpr int kCount = 1600;
  DescriptorTable table;
  table.set_limit(kCount + 1);
  const Ref<File> file = new EventFile;
  for (int i = 0; i < kCount; ++i) ASSERT_EQ(table.Add(file, false), i);
  for (int i = 1; i < kCount; ++i) {
    table.Replace(i, file, true);
    table.Close(0);
    table.Close(i);
    ASSERT_EQ(table.Add(file, false), 0);
    ASSERT_EQ(table.Add(file, false), i);
  }
  EXPECT_EQ(table.Add(file, false, 7), kCount);
}

}  // namespace
}  // namespace kernel
