// SnapshotPace: how much of a snapshot that is made in parts may be written now.
//
// The snapshot grows by two bytes for each byte of the log, so that it is done before the next one
// is due. It also grows with time, since others may wait for it. While entries are applied, that
// happens in bursts, each followed by a longer rest. So however slow the disk is, writers have it
// to themselves for most of the time.
#ifndef RAFT_STORAGE_SNAPSHOT_PACE_H_
#define RAFT_STORAGE_SNAPSHOT_PACE_H_

#include <cstdint>

namespace raft {

class SnapshotPace {
 public:
  // See ReplicaOptions::snapshot_tick_bytes. REQUIRES: from 1 to 2^56.
  explicit SnapshotPace(int64_t tick_bytes) : tick_bytes_(tick_bytes) {}

  void Begin();
  void Tick();
  void Applied(uint64_t entry_bytes);
  void Wrote(uint64_t bytes);

  bool MayWrite() const { return allowed_bytes_ > 0; }
  // Whether the log grows by more than a part in each round of the node's work.
  bool IsOverdue() const;

 private:
  const int64_t tick_bytes_;
  int64_t allowed_bytes_ = 0;
  // Since an entry was applied, up to those that count.
  int idle_ticks_ = 0;
  // In how many ticks the present burst has been written; 0 between bursts.
  int64_t burst_ticks_ = 0;
  int64_t rest_ticks_ = 0;
  // Bursts grow by this factor as long as each takes less than a tick.
  int64_t speed_ = 1;
};

}  // namespace raft

#endif  // RAFT_STORAGE_SNAPSHOT_PACE_H_
