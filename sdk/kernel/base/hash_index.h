// A HashTable from numbers to elements, which grows by itself. Several elements may have one key,
// and an element may be in several indexes. An index owns nothing and never frees its table, so it
// must be a global. An element leaves it when the element's link is destroyed.

#ifndef BACKTAB_KERNEL_BASE_HASH_INDEX_H_
#define BACKTAB_KERNEL_BASE_HASH_INDEX_H_

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/hash_table.h"
#include "base/list.h"

namespace kernel {

// A key for a name within a scope, such as its directory. Different names may get the same key.
uint64_t KeyOfName(const void* scope, std::string_view name);

class HashBuckets;

// An element has one of these members for each index that it is in.
class HashLink : public ListNode<HashLink> {
 public:
  constexpr HashLink() = default;
  ~HashLink() { Unlink(); }

  // Does nothing if the element is in no index.
  // NOLINTNEXTLINE(bugprone-derived-method-shadowing-base-method): it also updates the count.
  void Unlink();

 private:
  friend class HashBuckets;
  template <typename T>
  friend class HashIndex;

  uint64_t key_ = 0;
  void* element_ = nullptr;
  HashBuckets* buckets_ = nullptr;
};

// The part of HashIndex that does not depend on the type of the elements.
class HashBuckets {
 public:
  constexpr HashBuckets() = default;

  bool empty() const { return count_ == 0; }
  void Insert(HashLink& link, void* element, uint64_t key);
  // The first link with the key after `previous`, or with null the first of all. Null if none.
  HashLink* Next(uint64_t key, HashLink* previous);

 private:
  friend class HashLink;

  static uint32_t Fold(uint64_t key) { return static_cast<uint32_t>(key ^ key >> 32); }
  static uint32_t HashOf(const HashLink& link) { return Fold(link.key_); }

  HashTable<HashLink, HashOf, HashLink> table_;
  size_t count_ = 0;
};

template <typename T>
class HashIndex {
 public:
  // A range for `for`, and its own iterator. The current element may be removed meanwhile; no other
  // change is allowed.
  class Matches {
   public:
    struct End {};

    Matches(HashBuckets& buckets, uint64_t key)
        : buckets_(buckets), key_(key), next_(buckets.Next(key, nullptr)) {}

    // Null if there is none.
    T* front() const { return next_ != nullptr ? static_cast<T*>(next_->element_) : nullptr; }

    Matches begin() const {
      Matches first = *this;
      ++first;
      return first;
    }
    End end() const { return {}; }
    T& operator*() const { return *current_; }
    void operator++() {
      current_ = front();
      if (next_ != nullptr) next_ = buckets_.Next(key_, next_);
    }
    bool operator!=(End /*end*/) const { return current_ != nullptr; }

   private:
    HashBuckets& buckets_;
    uint64_t key_;
    HashLink* next_;
    T* current_ = nullptr;
  };

  constexpr HashIndex() = default;

  bool empty() const { return buckets_.empty(); }

  // `link` is a member of the element. This moves a link that is in an index already.
  void Insert(T& element, HashLink& link, uint64_t key) { buckets_.Insert(link, &element, key); }

  // The elements with that key, in the order of their insertion.
  Matches Find(uint64_t key) { return {buckets_, key}; }

 private:
  HashBuckets buckets_;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_BASE_HASH_INDEX_H_
