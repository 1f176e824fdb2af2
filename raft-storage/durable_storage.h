// DurableStorage: the storage of a Raft node in a directory of ordinary files. Memory holds the end
// of the log, which is all that is read as long as every follower keeps up; see LogOptions. A node
// uses it so:
//
//   open it; restore the state machine from OpenSnapshot; set Config::applied to snapshot().index;
//   for each Ready:
//     Save(ready.hard_state, ready.entries, ready.snapshot), and only then send the messages;
//   now and then: StartSnapshot, write the state, FinishSnapshot;
//   when idle: Note.
//
// kNoSpace from a write means that nothing depends on it yet: the node sends none of the messages,
// goes on serving reads, and calls again with the same arguments once there is space. After any
// other error nothing more can be written, and the node has to stop.
//
// Not thread-safe. The files are described in docs/internals/raft-disk-format.md.
#ifndef RAFT_STORAGE_DURABLE_STORAGE_H_
#define RAFT_STORAGE_DURABLE_STORAGE_H_

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "raft-core/storage.h"
#include "raft-storage/data_directory.h"
#include "raft-storage/log.h"
#include "raft-storage/log_terms.h"
#include "raft-storage/node_files.h"
#include "raft-storage/snapshot_file.h"
#include "raft-storage/state_file.h"

namespace raft {

class DurableStorage : public Storage {
 public:
  // Opens the directory, or creates it for a node that has nothing yet; the first nodes of a new
  // group then save a snapshot with the first membership. The Env is borrowed. Errors: kInUse;
  // kInvalidConfig if the files are another node's, or of another version; kCorruption if something
  // is lost that the node had promised to remember, with a report; kNoSpace; those of the Env.
  static Status Open(Env* env, const std::string& directory, const Identity& identity,
                     const LogOptions& options, std::unique_ptr<DurableStorage>* storage);

  // ---- what the node reads ----

  InitialState Initial() const override { return {hard_state_, snapshot_->membership}; }
  Index FirstIndex() const override { return terms_.base().index.Next(); }
  Index LastIndex() const override { return terms_.last().index; }
  Status TermOf(Index index, Term* term) const override;
  // May have to read them from the files. When that fails, failure() says why.
  Status Entries(Index from, Index to, uint64_t max_bytes,
                 std::vector<Entry>* entries) const override;
  // Without the state, which OpenSnapshot reads.
  Status LatestSnapshot(SnapshotRef* snapshot) const override {
    *snapshot = snapshot_;
    return Status::Ok();
  }
  // Ok as long as the node can go on.
  const Status& failure() const { return directory_->failure(); }

  // ---- what the application writes ----

  // Saves what a Ready or a kStorageAppend asks for; ok only when it is durable. A commit index
  // that changed alone is left to Note. A snapshot without data may have been received by
  // StartSnapshot and SnapshotWriter::Finish before.
  Status Save(const std::optional<HardState>& hard_state, const std::vector<Entry>& entries,
              const SnapshotRef& snapshot);
  // Writes without a sync what spares work and doubt after a restart: the commit index, and that
  // the log up to here was durable. Costs nothing if there is no news.
  Status Note();
  // The same, durable when it is ok. After a full disk, only the next append makes it durable.
  Status NoteDurably();

  // ---- snapshots ----

  // The last entry in the latest snapshot; 0 if there is none.
  LogPosition snapshot() const { return {snapshot_->term, snapshot_->index}; }
  // Opens the latest snapshot. Errors: kNotFound if there is none; as SnapshotReader::Open.
  Status OpenSnapshot(std::unique_ptr<SnapshotReader>* reader) const;
  // The size of the snapshot before it; 0 if there is none that can be opened.
  uint64_t OlderSnapshotBytes() const;
  // Tells that this snapshot turned out to be damaged. The next one takes its place, and not that
  // of the one before, which is needed as long as there is only one other.
  void ReportDamage(Index index) { damaged_ = index; }
  // Begins a snapshot: of this node's state, which FinishSnapshot ends, or one that a leader sends,
  // which SnapshotWriter::Finish makes durable and Save installs.
  Status StartSnapshot(const SnapshotInfo& info, std::unique_ptr<SnapshotWriter>* writer);
  // Makes it durable. If it belongs to this log, it is the latest one now; entries that the one
  // before it covers are dropped, and all older snapshots.
  Status FinishSnapshot(std::unique_ptr<SnapshotWriter> writer);

  // ---- the size of the log ----

  // About how much the files hold of the entries after `index`.
  uint64_t LogBytesAfter(Index index) const { return log_->BytesAfter(index); }
  // Keeps the entries after `index` whatever snapshots cover them, until the next call; and drops
  // those that only the last call has kept.
  Status KeepLogAfter(std::optional<Index> index);
  // Lets the next two snapshots free all of the log that there is now. Otherwise its last segment
  // stays until that is full.
  Status StartSegment() { return log_->StartSegment(); }

 private:
  DurableStorage(Env* env, const Identity& identity, const LogOptions& options)
      : env_(env), identity_(identity), options_(options) {}
  // Opens the files of a node that has some.
  Status OpenFiles(const NodeFiles& files);
  Status InstallSnapshot(const Snapshot& snapshot);
  Status Append(const std::vector<Entry>& entries, Index commit);
  // The entries are in the files, and the last ones of the log.
  void Remember(const std::vector<Entry>& entries);
  // The log is empty now, and begins after the snapshot.
  void BeginAfter(const SnapshotInfo& info);
  void SetSnapshot(const SnapshotInfo& info);
  // Removes what two snapshots make superfluous.
  Status RemoveObsolete();
  Status CompactLog();
  // The first entry in memory; behind the last one if there is none.
  Index FirstRecent() const { return recent_.empty() ? LastIndex().Next() : recent_.front().index; }

  Env* const env_;
  const Identity identity_;
  const LogOptions options_;
  std::unique_ptr<DataDirectory> directory_;
  std::unique_ptr<StateFile> state_;
  std::unique_ptr<Log> log_;
  HardState hard_state_;
  LogTerms terms_;
  // The last entries, and what they take.
  std::deque<Entry> recent_;
  uint64_t recent_bytes_ = 0;
  // The latest one, without data; never null.
  SnapshotRef snapshot_ = std::make_shared<Snapshot>();
  // A snapshot that is there and damaged; 0 if none is known.
  Index damaged_;
  // The older snapshot's last entry.
  Index covered_;
  std::optional<Index> kept_after_;
};

}  // namespace raft

#endif  // RAFT_STORAGE_DURABLE_STORAGE_H_
