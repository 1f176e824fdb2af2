// CatchUp: what a leader does for followers that are behind, so that they catch up while writes go
// on. A follower's lag is the size of the committed entries that it lacks, not counting those in a
// snapshot that it receives.
//
// The leader keeps those entries in its log while the lag is within a bound. As a last resort it
// slows the writers to half of the follower's rate, until the follower has caught up: when the lag
// passes half of the bound, or when it is large and hardly shrinks. If the lag passes the bound all
// the same, the follower is too slow to wait for, and slows nobody for a while.
#ifndef RAFT_STORAGE_CATCH_UP_H_
#define RAFT_STORAGE_CATCH_UP_H_

#include <cstdint>
#include <map>
#include <optional>

#include "raft-core/node.h"
#include "raft-storage/durable_storage.h"
#include "raft-storage/snapshot_stream.h"

namespace raft {

// A follower that gets no further for so many election timeouts is gone. It may need most of them
// to load a snapshot.
inline constexpr int kCatchUpTimeouts = 30;

class CatchUp {
 public:
  using Senders = std::map<NodeId, SnapshotSender>;

  // The objects are borrowed. Unless it may slow the writers, it only keeps the log.
  CatchUp(const Node* node, const DurableStorage* storage, const Senders* senders, bool may_slow)
      : node_(node), storage_(storage), senders_(senders), may_slow_(may_slow) {}

  // `bound` is in bytes; with 0, nothing is done for anybody.
  void Tick(uint64_t bound);
  // Takes note of how far the followers have come.
  void Follow();
  // Writers need not wait for it until it gets further.
  void ReportUnreachable(NodeId follower);

  // The entries after this one are needed.
  std::optional<Index> KeptAfter() const;
  bool SlowsWriters() const;
  // Whether more may be written now, and that something was.
  bool HasCredit() const;
  void Spend(uint64_t bytes);

 private:
  struct Follower {
    // It has, or is being sent, the entries up to this one.
    Index position;
    // Of the snapshot that it is being sent.
    uint64_t snapshot_bytes = 0;
    // When it last got further.
    std::optional<uint64_t> advanced_ticks;
    bool unreachable = false;
    bool is_behind = false;
    // When the present period of an election timeout began, and the position and the commit index
    // then.
    uint64_t period_ticks = 0;
    Index period_position;
    Index period_committed;
    bool slows = false;
    // The lag when it began to.
    uint64_t slowed_lag = 0;
    uint64_t too_slow_until_ticks = 0;
    // What may be written before it gets further; negative after a large entry.
    int64_t credit = 0;
  };

  void Advance(NodeId id, const Progress& progress, Follower* follower);
  void Judge(Follower* follower, bool gets_snapshot);
  bool IsWaitedFor(const Follower& follower) const;
  bool HasAdvancedWithin(const Follower& follower, uint64_t timeouts) const;
  bool HasEntriesFor(const Follower& follower) const;
  uint64_t Lag(const Follower& follower) const;
  uint64_t BytesBetween(Index after, Index last) const;
  uint64_t election_ticks() const { return static_cast<uint64_t>(node_->config().election_ticks); }

  const Node* const node_;
  const DurableStorage* const storage_;
  const Senders* const senders_;
  const bool may_slow_;
  uint64_t now_ticks_ = 0;
  uint64_t bound_ = 0;
  // The term of what is known, and the commit index at the last tick.
  Term term_;
  Index committed_;
  std::map<NodeId, Follower> followers_;
};

}  // namespace raft

#endif  // RAFT_STORAGE_CATCH_UP_H_
