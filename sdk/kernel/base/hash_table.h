// An intrusive hash table: a list for each bucket, which the caller searches. It owns nothing, and
// an element leaves it as it leaves any list. `kHash` gives an element's hash.

#ifndef BACKTAB_KERNEL_BASE_HASH_TABLE_H_
#define BACKTAB_KERNEL_BASE_HASH_TABLE_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <utility>

#include "base/heap.h"
#include "base/list.h"

namespace kernel {

template <typename T, auto kHash, typename Tag = void>
class HashTable {
 public:
  using Bucket = List<T, Tag>;

  constexpr HashTable() = default;

  // Elements with equal hashes are in the order in which they were added.
  Bucket& BucketOf(uint32_t hash) {
    // Hashes may differ only in their low bits, like ids, or in their high ones, like stacks.
    const uint32_t mixed = hash * 0x9e37'79b1U;
    return buckets_[uint64_t{mixed} * size_ >> 32];
  }

  // Moves an element that is in a list already.
  void Add(T& element) { BucketOf(kHash(element)).PushBack(element); }

  // Keeps the buckets short for this many elements. Without memory for that, they get longer.
  void Reserve(size_t count) {
    if (2 * count <= size_) return;
    auto* const buckets = static_cast<Bucket*>(TryAllocate(4 * count * sizeof(Bucket)));
    if (buckets == nullptr) return;
    const std::span old(std::exchange(buckets_, buckets), std::exchange(size_, 4 * count));
    std::uninitialized_default_construct_n(buckets_, size_);
    for (Bucket& bucket : old) {
      while (T* const element = bucket.front()) Add(*element);
    }
    if (old.data() != &first_) Free(old.data());
  }

 private:
  Bucket first_;
  Bucket* buckets_ = &first_;
  size_t size_ = 1;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_BASE_HASH_TABLE_H_
