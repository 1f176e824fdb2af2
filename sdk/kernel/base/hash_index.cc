#include "base/hash_index.h"

namespace kernel {

// FNV-1a.
uint64_t KeyOfName(const void* scope, std::string_view name) {
  constexpr uint64_t kPrime = 0x100000001b3;
  uint64_t key = reinterpret_cast<uintptr_t>(scope) * kPrime;
  for (const char letter : name) key = (key ^ static_cast<uint8_t>(letter)) * kPrime;
  return key;
}

void HashLink::Unlink() {
  if (!linked()) return;
  ListNode::Unlink();
  --buckets_->count_;
}

void HashBuckets::Insert(HashLink& link, void* element, uint64_t key) {
  link.Unlink();
  table_.Reserve(++count_);
  link.key_ = key;
  link.element_ = element;
  link.buckets_ = this;
  table_.Add(link);
}

HashLink* HashBuckets::Next(uint64_t key, HashLink* previous) {
  List<HashLink, HashLink>& bucket = table_.BucketOf(Fold(key));
  auto at = previous != nullptr ? decltype(bucket.begin())(previous) : bucket.begin();
  if (previous != nullptr) ++at;
  for (; at != bucket.end(); ++at) {
    if ((*at).key_ == key) return &*at;
  }
  return nullptr;
}

}  // namespace kernel
