#include "raft-wasm/redis/database_saver.h"

#include <utility>

#include "raft-core/check.h"
#include "raft-core/planted_bug.h"

namespace redis {

DatabaseSaver::DatabaseSaver(Keyspace* keys, uint64_t now_ms, raft::SnapshotWriter* writer)
    : keys_(keys),
      now_ms_(now_ms),
      table_(&std::as_const(*keys).table()),
      next_(table_->begin()),
      sink_(writer) {
  RAFT_CHECK(keys_->Observe(this) == nullptr, "the state is being saved already");
}

DatabaseSaver::~DatabaseSaver() {
  if (keys_ != nullptr) keys_->Observe(nullptr);
}

raft::Status DatabaseSaver::Save(bool* complete) {
  // The sink passes on what it has whenever that is enough for a part.
  const uint64_t size = sink_.size();
  while (next_ != table_->end() && sink_.status().ok() && sink_.size() == size) {
    const Keyspace::Entry& entry = *next_++;
    if (done_.erase(&entry) == 0) Write(entry);
  }
  // Nobody else needs them any more.
  if (keys_ == nullptr) given_up_.erase(given_up_.begin(), next_);
  *complete = next_ == table_->end();
  if (*complete) {
    sink_.Number(static_cast<uint64_t>(ObjectType::kEnd));
    sink_.Flush();
  }
  return sink_.status();
}

void DatabaseSaver::Write(const Keyspace::Entry& entry) {
  if (!IsExpired(entry.second, now_ms_)) WriteEntry(entry, &sink_);
}

bool DatabaseSaver::IsAhead(const Keyspace::Entry& entry) const {
  return next_ != table_->end() && !ComparePlaces()(entry.first, next_->first);
}

void DatabaseSaver::BeforeChange(const Keyspace::Entry& entry) {
  if (!IsAhead(entry) || raft::HasBug(raft::Bug::kLaterState)) return;
  if (&entry == &*next_) {
    // It may be removed.
    ++next_;
    if (done_.erase(&entry) == 0) Write(entry);
  } else if (done_.insert(&entry).second) {
    Write(entry);
  }
}

void DatabaseSaver::Added(const Keyspace::Entry& entry) {
  if (IsAhead(entry)) done_.insert(&entry);
}

void DatabaseSaver::Cleared(Table<Object> table) {
  const bool at_end = next_ == table_->end();
  given_up_ = std::move(table);
  table_ = &given_up_;
  if (at_end) next_ = table_->end();
  keys_ = nullptr;
}

}  // namespace redis
