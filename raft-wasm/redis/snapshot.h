// The state of the database as a stream of bytes; the format is in docs/internals/raftd-formats.md.
// Neither direction holds more than a piece, or one string.
#ifndef RAFT_WASM_REDIS_SNAPSHOT_H_
#define RAFT_WASM_REDIS_SNAPSHOT_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "raft-core/encoding.h"
#include "raft-core/status.h"
#include "raft-storage/snapshot_file.h"
#include "raft-wasm/redis/value.h"

namespace redis {

// Where the state goes, piece by piece.
class StateSink {
 public:
  virtual ~StateSink() = default;

  void Number(uint64_t value) {
    raft::AppendVarint(value, &buffer_);
    if (buffer_.size() >= kPieceBytes) Flush();
  }
  void String(std::string_view text) {
    Number(text.size());
    Bytes(text);
  }
  // A string that never changes, so that a sink may keep it instead of a copy.
  virtual void SharedString(const std::shared_ptr<const std::string>& text) { String(*text); }
  // Without their length.
  void Bytes(std::string_view bytes) {
    buffer_.append(bytes);
    if (buffer_.size() >= kPieceBytes) Flush();
  }
  void Flush() {
    Take(buffer_);
    flushed_ += buffer_.size();
    buffer_.clear();
  }
  // How many bytes it was given.
  uint64_t size() const { return flushed_ + buffer_.size(); }

 private:
  static constexpr size_t kPieceBytes = 64 << 10;

  virtual void Take(std::string_view piece) = 0;

  std::string buffer_;
  uint64_t flushed_ = 0;
};

class StringSink : public StateSink {
 public:
  // All that the sink was given.
  std::string TakeText() {
    Flush();
    return std::move(text_);
  }

 private:
  void Take(std::string_view piece) override { text_.append(piece); }

  std::string text_;
};

// Divides what is written into parts, also in the middle of a string.
class PartWriter {
 public:
  // Borrowed.
  explicit PartWriter(StateSink* sink) : sink_(sink) {}

  // Begins a part of about this size.
  void Begin(uint64_t bytes) { end_ = sink_->size() + bytes; }
  bool is_full() const { return sink_->size() >= end_; }
  // An item takes time even if it is short or skipped, so it makes the part smaller.
  void CountItem() { end_ -= std::min(end_, kItemBytes); }
  // These write as much as fits. If that is not all, they return false, and the next call must be
  // the same again.
  bool Bytes(std::string_view bytes);
  bool String(std::string_view text);
  // For what is short enough not to be divided.
  StateSink* sink() const { return sink_; }

 private:
  static constexpr uint64_t kItemBytes = 16;

  StateSink* const sink_;
  uint64_t end_ = 0;
  // How much of the current string is written.
  size_t offset_ = 0;
};

// Reads what a StateSink was given. After the first error everything is 0 or empty.
class StateSource {
 public:
  // Borrowed.
  explicit StateSource(raft::SnapshotReader* reader) : reader_(reader) {}

  uint64_t Number();
  std::string String();
  // Whether nothing follows.
  bool AtEnd();
  // The first error: the reader's, or kCorruption for what no StateSink wrote.
  const raft::Status& status() const { return status_; }
  void Fail(raft::Status status);

 private:
  // Reads on if everything has been taken. False at the end.
  bool Fill();

  raft::SnapshotReader* const reader_;
  raft::Status status_;
  std::string chunk_;
  size_t taken_ = 0;
};

// What is under a key, in the snapshot. 0 ends the keys.
enum class ObjectType : uint64_t { kEnd, kString, kHash, kList };

// Writes a key and its object.
void WriteEntry(const KeyEntry& entry, StateSink* sink);
// Writes what comes before the bytes, fields or elements of the value, and returns their number.
size_t WriteEntryHead(const KeyEntry& entry, StateSink* sink);
Value ReadValue(ObjectType type, StateSource* source);

}  // namespace redis

#endif  // RAFT_WASM_REDIS_SNAPSHOT_H_
