#include "base/hash_index.h"

#include <gtest/gtest.h>

#include <vector>

namespace kernel {
namespace {

struct Element {
  int value = 0;
  HashLink link;
};

std::vector<int> ValuesAt(HashIndex<Element>& index, uint64_t key) {
  std::vector<int> values;
  for (const Element& element : index.Find(key)) values.push_back(element.value);
  return values;
}

TEST(HashIndex, KeepsTheOrderOfEqualKeysWhileItGrows) {
  constexpr int kKeys = 500;
  static HashIndex<Element> index;
  std::vector<Element> elements(3 * kKeys);
  for (int value = 0; Element & element : elements) {
    element.value = value;
    index.Insert(element, element.link, uint64_t{1} * (value++ % kKeys) << 32);
  }
  for (int key = 0; key < kKeys; ++key) {
    EXPECT_EQ(ValuesAt(index, uint64_t{1} * key << 32),
              (std::vector{key, key + kKeys, key + 2 * kKeys}));
  }
  EXPECT_EQ(index.Find(1).front(), nullptr);
  elements.clear();
  EXPECT_TRUE(index.empty());
}

TEST(HashIndex, LetsElementsMoveAndLeaveDuringASearch) {
  static HashIndex<Element> index;
  Element elements[3];
  for (Element& element : elements) index.Insert(element, element.link, 7);
  index.Insert(elements[1], elements[1].link, 8);
  for (Element& element : index.Find(7)) element.link.Unlink();
  EXPECT_EQ(index.Find(7).front(), nullptr);
  EXPECT_EQ(index.Find(8).front(), &elements[1]);
  elements[1].link.Unlink();
  EXPECT_TRUE(index.empty());
}

}  // namespace
}  // namespace kernel
