// Load: the sizes and speeds of a simulation under sustained load, and the bounds that follow from
// them. Sizes are about a hundredth of raftd's, so that a seed takes a fraction of a second.
#ifndef RAFT_SIM_LOAD_H_
#define RAFT_SIM_LOAD_H_

#include <cstdint>
#include <string>
#include <vector>

#include "raft-core/random_source.h"
#include "raft-sim/action.h"
#include "raft-sim/speeds.h"
#include "raft-storage/replica.h"

namespace raft::sim {

// The election timeout of every simulated node.
inline constexpr uint64_t kElectionUs = 100 * kMs;

// Clients that overwrite large values in a closed loop: each sends its next write when the last one
// is answered.
struct Writers {
  uint64_t count = 0;
  // No two writers share a key.
  uint64_t keys_each = 0;
  uint64_t value_bytes = 0;
  // A writer that has filled its keys waits so long between writes.
  uint64_t pause_us = 0;

  uint64_t flight_bytes() const { return count * value_bytes; }
  uint64_t state_bytes() const { return count * keys_each * value_bytes; }
};

struct Load {
  Writers writers;
  // When the writers delete their keys and stop. 0: after all nodes have caught up.
  uint64_t delete_at_ms = 0;
  Speeds fast;
  Speeds slow;
  // Bit N says whether node N is slow.
  uint64_t slow_nodes = 0;
  ReplicaOptions replica;
  // Snapshots are written in parts of so many bytes.
  uint64_t part_bytes = 0;

  const Speeds& SpeedsOf(NodeId node) const;

  // The most log that a leader keeps for a follower.
  uint64_t KeptLogBytes() const;
  // A follower that lacks no more of the committed log than this has caught up.
  uint64_t ToleratedLagBytes() const;
  // How long the slowest node may take to catch up while the writers go on.
  uint64_t CatchUpUs() const;
  // The most that a node's files take.
  uint64_t FileBytes() const;
  // The most that is queued for a link: while it carries a snapshot, and at any time.
  uint64_t StreamBytes() const;
  uint64_t QueueBytes() const;
  // The most entries and held proposals that a node has only in memory.
  uint64_t UnwrittenBytes() const;
};

Load DrawLoad(uint64_t seed);

// One line with what was drawn, for the trace.
std::string ToText(const Load& load);

// Adds to a plan what leaves nodes far behind: a first member that starts late, long absences, and
// learners that join.
void DrawAbsences(uint64_t nodes, uint64_t active_ms, RandomSource* random,
                  std::vector<Action>* actions);

}  // namespace raft::sim

#endif  // RAFT_SIM_LOAD_H_
