// Expiries: the keys that expire, in a binary heap with the soonest first. It takes one pointer for
// a key, which is little enough to count it for every key.
#ifndef RAFT_WASM_REDIS_EXPIRIES_H_
#define RAFT_WASM_REDIS_EXPIRIES_H_

#include <cstddef>
#include <cstdint>
#include <deque>

#include "raft-wasm/redis/value.h"

namespace redis {

class Expiries {
 public:
  // Sets the time at which the key expires. It must be kNever before the key is destroyed.
  void Set(KeyEntry* entry, uint64_t expires_ms);
  void Clear() { heap_ = Heap(); }

  size_t size() const { return heap_.size(); }
  // A key that has expired, or null.
  KeyEntry* FindExpired(uint64_t now_ms) const { return IsDue(0, now_ms) ? heap_[0] : nullptr; }
  size_t CountExpired(uint64_t now_ms) const { return CountFrom(0, now_ms); }

 private:
  // Unlike a vector, it gives memory back as it shrinks.
  using Heap = std::deque<KeyEntry*>;

  uint64_t TimeAt(size_t slot) const { return heap_[slot]->second.expires_ms; }
  bool IsDue(size_t slot, uint64_t now_ms) const {
    return slot < heap_.size() && TimeAt(slot) <= now_ms;
  }
  size_t CountFrom(size_t slot, uint64_t now_ms) const;
  // Puts the key where it belongs, starting at a slot that is vacant.
  void Sift(KeyEntry* entry, size_t slot);
  void Put(KeyEntry* entry, size_t slot);

  Heap heap_;
};

}  // namespace redis

#endif  // RAFT_WASM_REDIS_EXPIRIES_H_
