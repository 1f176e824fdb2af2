#include "raft-wasm/redis/expiries.h"

#include <utility>

namespace redis {

void Expiries::Set(KeyEntry* entry, uint64_t expires_ms) {
  const uint64_t before_ms = std::exchange(entry->second.expires_ms, expires_ms);
  if (before_ms == expires_ms) return;
  if (before_ms == kNever) {
    heap_.push_back(entry);
    Sift(entry, heap_.size() - 1);
  } else if (expires_ms != kNever) {
    Sift(entry, entry->second.expiry_slot);
  } else {
    KeyEntry* const last = heap_.back();
    heap_.pop_back();
    if (last != entry) Sift(last, entry->second.expiry_slot);
  }
}

size_t Expiries::CountFrom(size_t slot, uint64_t now_ms) const {
  if (!IsDue(slot, now_ms)) return 0;
  return 1 + CountFrom(2 * slot + 1, now_ms) + CountFrom(2 * slot + 2, now_ms);
}

void Expiries::Sift(KeyEntry* entry, size_t slot) {
  const uint64_t expires_ms = entry->second.expires_ms;
  for (; slot > 0 && TimeAt((slot - 1) / 2) > expires_ms; slot = (slot - 1) / 2) {
    Put(heap_[(slot - 1) / 2], slot);
  }
  for (size_t child = 2 * slot + 1; child < heap_.size(); child = 2 * slot + 1) {
    if (child + 1 < heap_.size() && TimeAt(child + 1) < TimeAt(child)) ++child;
    if (TimeAt(child) >= expires_ms) break;
    Put(heap_[child], slot);
    slot = child;
  }
  Put(entry, slot);
}

void Expiries::Put(KeyEntry* entry, size_t slot) {
  heap_[slot] = entry;
  entry->second.expiry_slot = static_cast<uint32_t>(slot);
}

}  // namespace redis
