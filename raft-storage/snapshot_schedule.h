// SnapshotSchedule: when a node's next snapshot is due. That is when the log has grown enough, and
// when most of the state was deleted, so that its space returns.
#ifndef RAFT_STORAGE_SNAPSHOT_SCHEDULE_H_
#define RAFT_STORAGE_SNAPSHOT_SCHEDULE_H_

#include <cstdint>

#include "raft-core/membership.h"
#include "raft-core/random_source.h"
#include "raft-storage/snapshot_file.h"

namespace raft {

class SnapshotSchedule {
 public:
  // See ReplicaOptions::snapshot_bytes. `random` is borrowed.
  SnapshotSchedule(NodeId self, uint64_t snapshot_bytes, RandomSource* random)
      : self_(self), snapshot_bytes_(snapshot_bytes), random_(random) {}

  // The state is that of a snapshot of this size.
  void Restored(const SnapshotInfo& snapshot, uint64_t size, bool is_received);
  // After a start: the snapshot before that one has this size.
  void FoundOlder(uint64_t size);
  void Applied(uint64_t entry_bytes) { applied_bytes_ += entry_bytes; }
  void Begun(const ConfState& membership);
  void Finished(uint64_t size);
  // The size of the latest snapshot.
  uint64_t size() const { return size_; }
  bool HasLogGrown() const;

  // What the application says of its state.
  void Measured(uint64_t state_bytes);
  // A tick has passed, and the log has this size.
  void Tick(uint64_t log_bytes);
  // For how many ticks the files have held mostly what was deleted.
  int shrunk_ticks() const { return shrunk_ticks_; }
  // Their space is being given back.
  void Reclaims();

 private:
  // The node's even share of a period, for when all nodes have a snapshot of the same moment.
  uint64_t LeadByRank(const ConfState& membership) const;

  const NodeId self_;
  const uint64_t snapshot_bytes_;
  RandomSource* const random_;
  // Of the two snapshots.
  uint64_t size_ = 0;
  uint64_t older_size_ = 0;
  // Since the last snapshot was begun.
  uint64_t applied_bytes_ = 0;
  // By how many thousandths of a period the next snapshot comes early, so that the nodes do not all
  // start at once.
  uint64_t lead_ = 0;
  uint64_t state_bytes_ = 0;
  uint64_t peak_bytes_ = 0;
  // Whether nearly all was deleted, though as much may have been written again.
  bool was_emptied_ = false;
  int shrunk_ticks_ = 0;
};

}  // namespace raft

#endif  // RAFT_STORAGE_SNAPSHOT_SCHEDULE_H_
