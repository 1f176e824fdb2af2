#include "raft-storage/durable_storage.h"

#include <algorithm>
#include <utility>

#include "raft-core/check.h"
#include "raft-core/text.h"

namespace raft {
namespace {

// The older one is there in case the newer one turns out to be damaged.
constexpr size_t kKeptSnapshots = 2;

// What an entry takes in memory besides its data: itself, and what the allocator and the counted
// reference need. It is the same on all platforms, so that a simulation reads the same from files.
constexpr uint64_t kEntryBytes = 80;
static_assert(sizeof(Entry) + 32 <= kEntryBytes);

}  // namespace

Status DurableStorage::Open(Env* env, const std::string& directory, const Identity& identity,
                            const LogOptions& options, std::unique_ptr<DurableStorage>* storage) {
  std::unique_ptr<DurableStorage> opened(new DurableStorage(env, identity, options));
  Status status = DataDirectory::Open(env, directory, &opened->directory_);
  if (!status.ok()) return status;
  NodeFiles files;
  status = ReadNodeFiles(env, directory, &files, options.memory_bytes);
  if (status.ok()) {
    status = opened->OpenFiles(files);
  } else if (status.code() == StatusCode::kNotFound) {
    // In this order, so that only a node that is whole has a term and vote.
    status = Log::Create(opened->directory_.get(), identity, options, &opened->log_);
    if (status.ok()) {
      status = StateFile::Create(opened->directory_.get(), identity, &opened->state_);
    }
  }
  if (status.ok()) *storage = std::move(opened);
  return status;
}

Status DurableStorage::OpenFiles(const NodeFiles& files) {
  const auto& [state, log, snapshot, damaged_snapshots] = files;
  if (state.identity != identity_) {
    return Status(StatusCode::kInvalidConfig,
                  Cat(directory_->path(), " belongs to ", state.identity, ", not to ", identity_));
  }
  Status status = StateFile::Open(directory_.get(), &state_);
  if (status.ok()) status = Log::Open(directory_.get(), log, options_, &log_);
  if (!status.ok()) return status;

  terms_ = log.terms;
  Remember(log.entries);
  if (terms_.Contains(snapshot.position)) {
    SetSnapshot(snapshot);
  } else {
    // The node ended between receiving this snapshot and installing it.
    status = log_->Append(snapshot.position, {});
    if (!status.ok()) return status;
    BeginAfter(snapshot);
  }

  HardState hard_state = state.hard_state;
  // Any of these may be the newest, and a torn write may have taken entries that were not
  // committed.
  hard_state.commit =
      std::min(std::max({hard_state.commit, log.mark.commit, snapshot_->index}), LastIndex());
  // A snapshot may have been received from a term that the node had not heard of otherwise.
  if (log_->last().term > hard_state.term) {
    hard_state.term = log_->last().term;
    hard_state.vote = kNoNode;
  }
  hard_state_ = hard_state;
  for (const Index index : damaged_snapshots) {
    status = RemoveSnapshot(directory_.get(), index);
    if (!status.ok()) return status;
  }
  return RemoveObsolete();
}

Status DurableStorage::Save(const std::optional<HardState>& hard_state,
                            const std::vector<Entry>& entries, const SnapshotRef& snapshot) {
  if (hard_state.has_value()) {
    // The new commit index may be that of entries which are only now written. Until they are, there
    // may be others in their place, which were never committed.
    const HardState promised{hard_state->term, hard_state->vote, hard_state_.commit};
    const HardState stored = state_->state().hard_state;
    const bool changed = promised.term != stored.term || promised.vote != stored.vote;
    if (changed) {
      const Status status = state_->Write(promised);
      if (!status.ok()) return status;
    }
    hard_state_ = promised;
    if (changed) {
      // From now on the log knows that there is this state, should it get lost. A full disk is no
      // reason to refuse a vote that is durable.
      const Status status = Note();
      if (!status.ok() && status.code() != StatusCode::kNoSpace) return status;
    }
  }
  Status status = directory_->failure();
  if (status.ok() && snapshot != nullptr) status = InstallSnapshot(*snapshot);
  if (status.ok() && !entries.empty()) {
    status = Append(entries, hard_state.value_or(hard_state_).commit);
  }
  if (status.ok() && hard_state.has_value()) hard_state_ = *hard_state;
  return status;
}

Status DurableStorage::Append(const std::vector<Entry>& entries, Index commit) {
  const Index previous = entries.front().index.Previous();
  const std::optional<Term> term = terms_.TermOf(previous);
  RAFT_CHECK(term.has_value(), "entry ", entries.front().index, " in a log from ", FirstIndex(),
             " to ", LastIndex());
  // Whoever holds a membership change knows that the one before it is committed: elections rely on
  // it (raft-core/reconfiguration.cc). So both become durable together.
  const bool changes_membership =
      std::any_of(entries.begin(), entries.end(),
                  [](const Entry& entry) { return entry.type != EntryType::kNormal; });
  Status status;
  if (changes_membership) {
    status = log_->Note({std::min(commit, previous), state_->state().version});
  }
  if (status.ok()) status = log_->Append({*term, previous}, entries);
  if (!status.ok()) return status;
  while (!recent_.empty() && recent_.back().index > previous) {
    recent_bytes_ -= recent_.back().data.size() + kEntryBytes;
    recent_.pop_back();
  }
  terms_.Truncate(previous);
  for (const Entry& entry : entries) terms_.Append(entry.term);
  Remember(entries);
  return status;
}

void DurableStorage::Remember(const std::vector<Entry>& entries) {
  for (const Entry& entry : entries) {
    recent_.push_back(entry);
    recent_bytes_ += entry.data.size() + kEntryBytes;
  }
  while (recent_.size() > 1 && recent_bytes_ > options_.memory_bytes) {
    recent_bytes_ -= recent_.front().data.size() + kEntryBytes;
    recent_.pop_front();
  }
}

Status DurableStorage::TermOf(Index index, Term* term) const {
  const std::optional<Term> found = terms_.TermOf(index);
  if (!found.has_value()) {
    return Status(index > LastIndex() ? StatusCode::kUnavailable : StatusCode::kCompacted);
  }
  *term = *found;
  return Status::Ok();
}

Status DurableStorage::Entries(Index from, Index to, uint64_t max_bytes,
                               std::vector<Entry>* entries) const {
  RAFT_CHECK(from < to, "[", from, ", ", to, ")");
  if (from < FirstIndex()) return Status(StatusCode::kCompacted);
  if (to > LastIndex().Next()) return Status(StatusCode::kUnavailable);
  EntryBatch batch(max_bytes, entries);
  const Index recent = FirstRecent();
  if (from < recent) {
    const size_t size_before = entries->size();
    const Status status = log_->Read(from, std::min(to, recent), &batch);
    if (!status.ok()) {
      entries->resize(size_before);
      return status;
    }
  }
  for (Index index = std::max(from, recent); index < to; index = index.Next()) {
    const Entry& entry = recent_[static_cast<size_t>(index - recent)];
    if (!batch.Takes(entry.data.size())) break;
    batch.Add(entry);
  }
  return Status::Ok();
}

Status DurableStorage::Note() {
  const Index commit = std::min(hard_state_.commit, LastIndex());
  return log_->Note({commit, state_->state().version});
}

Status DurableStorage::NoteDurably() {
  const Status status = Note();
  return status.ok() ? log_->Sync() : status;
}

Status DurableStorage::OpenSnapshot(std::unique_ptr<SnapshotReader>* reader) const {
  return SnapshotReader::Open(env_, directory_->path(), snapshot_->index, reader);
}

uint64_t DurableStorage::OlderSnapshotBytes() const {
  std::unique_ptr<SnapshotReader> reader;
  return SnapshotReader::Open(env_, directory_->path(), covered_, &reader).ok() ? reader->Size()
                                                                                : 0;
}

Status DurableStorage::StartSnapshot(const SnapshotInfo& info,
                                     std::unique_ptr<SnapshotWriter>* writer) {
  return SnapshotWriter::Create(directory_.get(), identity_, info, writer);
}

Status DurableStorage::FinishSnapshot(std::unique_ptr<SnapshotWriter> writer) {
  const SnapshotInfo& info = writer->info();
  Status status = writer->Finish();
  if (!status.ok() || info.position.index <= snapshot_->index || !terms_.Contains(info.position)) {
    return status;
  }
  SetSnapshot(info);
  return RemoveObsolete();
}

Status DurableStorage::InstallSnapshot(const Snapshot& snapshot) {
  const LogPosition position{snapshot.term, snapshot.index};
  if (position.index <= snapshot_->index) return Status::Ok();
  Status status;
  bool received = false;
  if (snapshot.data.empty()) {
    std::unique_ptr<SnapshotReader> reader;
    status = SnapshotReader::Open(env_, directory_->path(), position.index, &reader);
    // What was received but cannot be read must not become an empty state.
    if (!status.ok() && status.code() != StatusCode::kNotFound) return status;
    received = status.ok() && reader->info().position == position;
  }
  if (!received) {
    std::unique_ptr<SnapshotWriter> writer;
    status = StartSnapshot({position, snapshot.membership}, &writer);
    if (status.ok()) status = writer->Append(snapshot.data.view());
    if (status.ok()) status = writer->Finish();
  }
  if (status.ok()) status = log_->Append(position, {});
  if (!status.ok()) return status;
  BeginAfter({position, snapshot.membership});
  return RemoveObsolete();
}

void DurableStorage::BeginAfter(const SnapshotInfo& info) {
  terms_ = LogTerms(info.position);
  recent_.clear();
  recent_bytes_ = 0;
  SetSnapshot(info);
}

void DurableStorage::SetSnapshot(const SnapshotInfo& info) {
  snapshot_ = std::make_shared<Snapshot>(
      Snapshot{info.position.index, info.position.term, info.membership, Bytes()});
}

Status DurableStorage::RemoveObsolete() {
  std::vector<Index> snapshots;
  Status status = ListSnapshots(env_, directory_->path(), &snapshots);
  // Newer ones have been received and wait to be installed.
  std::erase_if(snapshots, [&](Index index) { return index > snapshot_->index; });
  if (damaged_ < snapshot_->index && std::erase(snapshots, damaged_) > 0 && status.ok()) {
    status = RemoveSnapshot(directory_.get(), damaged_);
  }
  for (; status.ok() && snapshots.size() > kKeptSnapshots; snapshots.pop_back()) {
    status = RemoveSnapshot(directory_.get(), snapshots.back());
  }
  if (!status.ok() || snapshots.size() < kKeptSnapshots) return status;
  covered_ = snapshots.back();
  return CompactLog();
}

Status DurableStorage::KeepLogAfter(std::optional<Index> index) {
  const std::optional<Index> before = std::exchange(kept_after_, index);
  return before != index && before.value_or(covered_) < covered_ ? CompactLog() : Status::Ok();
}

Status DurableStorage::CompactLog() {
  const Index covered = std::min(covered_, kept_after_.value_or(covered_));
  if (covered >= FirstIndex()) {
    terms_.Compact(covered);
    while (!recent_.empty() && recent_.front().index <= covered) {
      recent_bytes_ -= recent_.front().data.size() + kEntryBytes;
      recent_.pop_front();
    }
  }
  return log_->Compact(covered);
}

}  // namespace raft
