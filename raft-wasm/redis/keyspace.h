// Keyspace: the keys, their values, and when they expire. All changes go through it, so that it can
// count their bytes and keep for a snapshot what they would destroy.
//
// A key that has expired is there for nobody any more; its memory is freed when entries are
// applied. "Expired" depends on the time that each operation is given, so that a read may be later
// than the last entry, and all nodes agree after the same entry.
//
// Everything is in an order that follows from the keys alone, the same on all nodes, and that
// changes to other keys do not disturb: a cursor of SCAN is a place in it.
#ifndef RAFT_WASM_REDIS_KEYSPACE_H_
#define RAFT_WASM_REDIS_KEYSPACE_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "raft-wasm/redis/expiries.h"
#include "raft-wasm/redis/garbage.h"
#include "raft-wasm/redis/value.h"

namespace redis {

class FrozenKey;

// The saver of a snapshot, which needs the keys as they were.
class KeyspaceObserver {
 public:
  virtual ~KeyspaceObserver() = default;
  // A key of an earlier epoch is about to change.
  virtual void BeforeChange(const KeyEntry& entry) = 0;
  // What still reads the key's value, or null.
  virtual FrozenKey* FindReader(const KeyEntry& entry) = 0;
  // The value of `from` is now that of `to`.
  virtual void Moved(const KeyEntry& from, const KeyEntry& to) = 0;
  // The key loses its value. The observer takes it, if it needs it.
  virtual void OfferValue(KeyEntry* entry) = 0;
  virtual void BeforeErase(const KeyEntry& entry) = 0;
  // All keys are removed. The observer takes them, if it needs them.
  virtual void OfferKeys(Table<Object>* keys, uint64_t bytes) = 0;
  // See Keyspace::MakeRoom.
  virtual void MakeRoom(uint64_t bytes, uint64_t limit) = 0;
};

class Keyspace {
 public:
  // A key and its object. Valid until the key is removed.
  using Entry = KeyEntry;

  Keyspace() = default;
  Keyspace(const Keyspace&) = delete;
  Keyspace& operator=(const Keyspace&) = delete;

  // The key's entry, or null.
  const Entry* Find(std::string_view key, uint64_t now_ms) const;

  // These two begin a change by the log entry `version`. Their result is for the methods below.
  Entry* Change(const Entry* entry, uint64_t version);
  // A key that is not there is made, with an empty string.
  Entry* Obtain(std::string_view key, uint64_t now_ms, uint64_t version);

  void SetValue(Entry* entry, Value value);
  // Says when a key expires.
  void Expire(Entry* entry, uint64_t expires_ms) { expiries_.Set(entry, expires_ms); }
  // Gives the value and the expiry to another key, and removes `from`.
  void Rename(Entry* from, Entry* to);
  // Writes over a part of a string, which is padded with zeros as needed.
  void Overwrite(Entry* entry, size_t offset, std::string_view part);
  // True if the field is new.
  bool SetField(Entry* entry, std::string_view name, std::string_view value);
  void EraseField(Entry* entry, Fields::const_iterator field);
  void InsertElement(Entry* entry, List::const_iterator before, std::string text);
  void EraseElements(Entry* entry, List::const_iterator first, List::const_iterator last);
  // Erases the element, and returns its text.
  std::string TakeElement(Entry* entry, List::const_iterator element);

  void Remove(const Entry* entry);
  void Clear();
  // Adds a key from a snapshot. It is fastest if `previous`, the result of the last call or
  // table().end(), comes just before the key.
  Table<Object>::const_iterator Restore(Table<Object>::const_iterator previous,
                                        std::string_view key, Object object);

  // How many keys there are.
  size_t Count(uint64_t now_ms) const { return table_.size() - expiries_.CountExpired(now_ms); }
  // How many of them expire.
  size_t CountExpiring(uint64_t now_ms) const {
    return expiries_.size() - expiries_.CountExpired(now_ms);
  }
  bool HasExpired(uint64_t now_ms) const { return expiries_.FindExpired(now_ms) != nullptr; }
  // Frees up to `limit` expired keys. Nodes differ in which these are.
  void Free(uint64_t now_ms, size_t limit);
  // All keys from a place on. Some may have expired.
  const Table<Object>& table() const { return table_; }
  // What the keys of table() count for.
  uint64_t bytes() const { return bytes_; }

  // Whether deleted data or a snapshot may hold memory besides bytes().
  bool MayHoldMore() const { return observer_ != nullptr || !garbage_.empty(); }
  // Releases such memory in proportion to the `bytes` that a command is about to allocate, so that
  // all memory together stays near `limit` (0: none).
  void MakeRoom(uint64_t bytes, uint64_t limit);
  Garbage* garbage() { return &garbage_; }

  // Begins an epoch, and returns it. The observer is borrowed, and there can be only one.
  Epoch Observe(KeyspaceObserver* observer);
  void StopObserving() { observer_ = nullptr; }

 private:
  FrozenKey* FindReader(const Entry& entry) const {
    return observer_ == nullptr ? nullptr : observer_->FindReader(entry);
  }
  // Leaves the key with an empty string.
  void DropValue(Entry* entry);

  Table<Object> table_;
  uint64_t bytes_ = 0;
  Expiries expiries_;
  Garbage garbage_;
  KeyspaceObserver* observer_ = nullptr;
  Epoch epoch_ = 0;
};

}  // namespace redis

#endif  // RAFT_WASM_REDIS_KEYSPACE_H_
