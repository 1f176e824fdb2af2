// DatabaseSaver: writes the state as it was when the saver was made, in parts, while entries go on
// changing it. A key that is about to change before its turn is copied if it is small, and frozen
// otherwise (see FrozenKey). It is written before the others, so the keys in a snapshot are in no
// order.
//
// What is deleted meanwhile stays in memory until it is written. If that passes the memory limit,
// each command writes a few times as many bytes as it allocates.
#ifndef RAFT_WASM_REDIS_DATABASE_SAVER_H_
#define RAFT_WASM_REDIS_DATABASE_SAVER_H_

#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>

#include "raft-storage/snapshot_file.h"
#include "raft-storage/state_saver.h"
#include "raft-wasm/redis/frozen_key.h"
#include "raft-wasm/redis/keyspace.h"
#include "raft-wasm/redis/snapshot.h"

namespace redis {

class DatabaseSaver : public raft::StateSaver, private KeyspaceObserver {
 public:
  // Keys and writer are borrowed. Keys that have expired now are left out.
  DatabaseSaver(Keyspace* keys, uint64_t now_ms, raft::SnapshotWriter* writer);
  ~DatabaseSaver() override;

  // Takes what comes before the keys, before the first part is written.
  StateSink* head() { return &backlog_; }
  raft::Status Save(bool* complete) override;

 private:
  class Sink : public StateSink {
   public:
    explicit Sink(raft::SnapshotWriter* writer) : writer_(writer) {}
    // The writer's first error. Nothing is written after it.
    const raft::Status& status() const { return status_; }

   private:
    void Take(std::string_view piece) override {
      if (status_.ok()) status_ = writer_->Append(piece);
    }

    raft::SnapshotWriter* const writer_;
    raft::Status status_;
  };

  // Keeps what it is given for later. It shares the long replies of sessions with the database.
  class Backlog : public StateSink {
   public:
    void SharedString(const std::shared_ptr<const std::string>& text) override;
    // Writes the next part. True if nothing is left.
    bool Write(PartWriter* part);
    uint64_t bytes() const { return size() + shared_bytes_ - written_bytes_; }

   private:
    void Take(std::string_view piece) override;

    std::deque<std::shared_ptr<const std::string>> pieces_;
    uint64_t shared_bytes_ = 0;
    uint64_t written_bytes_ = 0;
  };

  void BeforeChange(const KeyEntry& entry) override;
  FrozenKey* FindReader(const KeyEntry& entry) override;
  void Moved(const KeyEntry& from, const KeyEntry& to) override;
  void OfferValue(KeyEntry* entry) override;
  void BeforeErase(const KeyEntry& entry) override;
  void OfferKeys(Table<Object>* keys, uint64_t bytes) override;
  void MakeRoom(uint64_t bytes, uint64_t limit) override;

  void WritePart(uint64_t bytes);
  // Writes, freezes or skips the key whose turn it is.
  void TakeTurn();
  void Freeze(const KeyEntry& entry);
  // Whether the key has yet to be written or frozen.
  bool Needs(const KeyEntry& entry) const {
    return entry.second.epoch != epoch_ && !IsExpired(entry.second, now_ms_);
  }

  Keyspace* const keys_;
  const uint64_t now_ms_;
  const Epoch epoch_;
  Sink sink_;
  PartWriter part_{&sink_};
  // What comes before the keys, and the copies of small keys.
  Backlog backlog_;
  Retained retained_;
  // The keys that the database has given up, to be written all the same.
  Table<Object> given_up_;
  // The database's table, or given_up_.
  const Table<Object>* table_;
  // Whose turn it is.
  Table<Object>::const_iterator next_;
  std::deque<FrozenKey> frozen_;
  // Whether the first of them is partly written, so that nothing else can be.
  bool is_within_key_ = false;
  // Those of them that read a live value, by the key that has it.
  std::unordered_map<const KeyEntry*, FrozenKey*> readers_;
  bool complete_ = false;
};

}  // namespace redis

#endif  // RAFT_WASM_REDIS_DATABASE_SAVER_H_
