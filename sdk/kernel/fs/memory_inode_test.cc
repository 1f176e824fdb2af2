#include "fs/memory_inode.h"

#include <gtest/gtest.h>

#include <string>

namespace kernel {
namespace {

TEST(MemoryDirectory, AListingCopiesOneNameAtATimeAndHasNoLaterNames) {
  const Ref<Inode> directory = NewMemoryDirectory();
  Ref<Inode> child;
  for (const char* name : {"a", "b", "c", "d"}) directory->Create(name, S_IFREG, child);
  Ref<Listing> listing;
  ASSERT_EQ(directory->StartListing(listing), 0);
  ASSERT_TRUE(listing);
  Vector<DirectoryEntry> entries;
  listing->Continue(entries);
  EXPECT_EQ(entries.size(), 1U);

  directory->Remove("b", false);
  directory->Rename("a", *directory, "e", false);
  directory->Create("f", S_IFREG, child);
  directory->Rename("f", *directory, "c", false);
  for (int i = 0; i < 5; ++i) listing->Continue(entries);
  std::string names;
  for (const DirectoryEntry& entry : entries) names += entry.name;
  EXPECT_EQ(names, "acd");
  for (const char* name : {"c", "d", "e"}) EXPECT_EQ(directory->Remove(name, false), 0);
}

}  // namespace
}  // namespace kernel
