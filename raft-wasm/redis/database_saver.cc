#include "raft-wasm/redis/database_saver.h"

#include <algorithm>
#include <utility>

#include "raft-core/planted_bug.h"

namespace redis {
namespace {

constexpr uint64_t kPartBytes = 64 << 10;
// Shorter replies are copied, which takes less memory than sharing them.
constexpr size_t kMinSharedSize = 64;
// A copy of a key up to this size takes little more memory than freezing it.
constexpr uint64_t kMostCopiedBytes = 4096;
// Commands write nothing while the saver retains less than this fraction of the limit.
constexpr uint64_t kHarmlessFraction = 16;
// Otherwise the snapshot is complete when they have allocated a quarter of its size.
constexpr uint64_t kWrittenPerAllocated = 4;

}  // namespace

void DatabaseSaver::Backlog::SharedString(const std::shared_ptr<const std::string>& text) {
  if (text->size() < kMinSharedSize) return String(*text);
  Number(text->size());
  Flush();
  pieces_.push_back(text);
  shared_bytes_ += text->size();
}

void DatabaseSaver::Backlog::Take(std::string_view piece) {
  if (!piece.empty()) pieces_.push_back(std::make_shared<const std::string>(piece));
}

bool DatabaseSaver::Backlog::Write(PartWriter* part) {
  if (bytes() == 0) return true;
  Flush();
  while (!pieces_.empty() && !part->is_full() && part->Bytes(*pieces_.front())) {
    written_bytes_ += pieces_.front()->size();
    pieces_.pop_front();
  }
  return pieces_.empty();
}

DatabaseSaver::DatabaseSaver(Keyspace* keys, uint64_t now_ms, raft::SnapshotWriter* writer)
    : keys_(keys),
      now_ms_(now_ms),
      epoch_(keys->Observe(this)),
      sink_(writer),
      table_(&keys->table()),
      next_(table_->begin()) {}

DatabaseSaver::~DatabaseSaver() {
  keys_->StopObserving();
  keys_->garbage()->Add(std::move(given_up_));
}

raft::Status DatabaseSaver::Save(bool* complete) {
  WritePart(kPartBytes);
  *complete = complete_;
  return sink_.status();
}

void DatabaseSaver::WritePart(uint64_t bytes) {
  part_.Begin(bytes);
  while (!complete_ && !part_.is_full() && sink_.status().ok()) {
    if (!is_within_key_ && !backlog_.Write(&part_)) return;
    if (!frozen_.empty()) {
      is_within_key_ = !frozen_.front().Write(&part_);
      if (is_within_key_) return;
      readers_.erase(frozen_.front().entry());
      frozen_.pop_front();
    } else if (next_ != table_->end()) {
      TakeTurn();
    } else {
      sink_.Number(static_cast<uint64_t>(ObjectType::kEnd));
      sink_.Flush();
      complete_ = true;
    }
  }
}

void DatabaseSaver::TakeTurn() {
  const auto entry = next_++;
  const uint64_t bytes = EntryBytes(*entry);
  part_.CountItem();
  if (Needs(*entry)) {
    if (bytes > kPartBytes) {
      Freeze(*entry);
    } else {
      WriteEntry(*entry, &sink_);
      entry->second.epoch = epoch_;
    }
  }
  if (table_ != &given_up_) return;
  retained_.bytes -= bytes;
  // No command can reach it any more.
  KeyEntry* const given_up = &*given_up_.begin();
  OfferValue(given_up);
  keys_->garbage()->Add(std::move(given_up->second.value));
  given_up_.erase(entry);
}

void DatabaseSaver::Freeze(const KeyEntry& entry) {
  entry.second.epoch = epoch_;
  readers_[&entry] = &frozen_.emplace_back(entry, epoch_, &retained_, keys_->garbage());
}

void DatabaseSaver::BeforeChange(const KeyEntry& entry) {
  if (raft::HasBug(raft::Bug::kLaterState)) return;
  if (Needs(entry) && EntryBytes(entry) > kMostCopiedBytes) {
    Freeze(entry);
  } else if (Needs(entry)) {
    const uint64_t size = backlog_.size();
    WriteEntry(entry, &backlog_);
    retained_.allocated += backlog_.size() - size;
  }
  // Also for a key that had expired, as it may come back.
  entry.second.epoch = epoch_;
}

FrozenKey* DatabaseSaver::FindReader(const KeyEntry& entry) {
  const auto found = readers_.find(&entry);
  return found == readers_.end() ? nullptr : found->second;
}

void DatabaseSaver::Moved(const KeyEntry& from, const KeyEntry& to) {
  const auto reader = readers_.extract(&from);
  if (reader.empty()) return;
  reader.mapped()->MoveTo(to);
  readers_[&to] = reader.mapped();
}

void DatabaseSaver::OfferValue(KeyEntry* entry) {
  const auto reader = readers_.extract(entry);
  if (!reader.empty()) reader.mapped()->Own(TakeValue(&entry->second.value));
}

void DatabaseSaver::BeforeErase(const KeyEntry& entry) {
  if (next_ != table_->end() && &entry == &*next_) ++next_;
}

void DatabaseSaver::OfferKeys(Table<Object>* keys, uint64_t bytes) {
  if (table_ == &given_up_ || complete_) return;
  while (!readers_.empty()) {
    auto* const entry = const_cast<KeyEntry*>(readers_.begin()->first);
    bytes -= ValueBytes(entry->second.value);
    OfferValue(entry);
  }
  retained_.bytes += bytes;
  given_up_.swap(*keys);
  table_ = &given_up_;
  // The keys that are written already come first, and are freed on the way.
  next_ = given_up_.begin();
}

void DatabaseSaver::MakeRoom(uint64_t bytes, uint64_t limit) {
  if (limit == 0) return;
  uint64_t owed = kWrittenPerAllocated * (bytes + std::exchange(retained_.allocated, 0));
  while (owed > 0 && sink_.status().ok()) {
    const uint64_t retained = retained_.bytes + backlog_.bytes();
    if (retained <= limit / kHarmlessFraction || keys_->bytes() + retained + bytes <= limit) return;
    const uint64_t part = std::min(owed, kPartBytes);
    WritePart(part);
    owed -= part;
  }
}

}  // namespace redis
