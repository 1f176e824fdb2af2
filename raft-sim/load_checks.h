// LoadChecks: what must hold in a cluster under sustained load.
//
// At all times, files, memory and the number of snapshots stay within their bounds. When the faults
// have ended, the writers go on, and the cluster passes three stages, each with a deadline:
//
//   1. It has a leader, and every node catches up, without loading snapshots again and again.
//   2. The leader stays and commits, and every node keeps up without a snapshot.
//   3. The writers delete their keys, and the space on disk returns.
#ifndef RAFT_SIM_LOAD_CHECKS_H_
#define RAFT_SIM_LOAD_CHECKS_H_

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "raft-sim/clients.h"
#include "raft-sim/invariants.h"
#include "raft-sim/load.h"
#include "raft-sim/network.h"
#include "raft-sim/simulated_node.h"
#include "raft-sim/trace.h"

namespace raft::sim {

class LoadChecks {
 public:
  // All are borrowed. Violations are reported to the invariants.
  LoadChecks(const Load* load, Clients* clients, Invariants* invariants, Trace* trace)
      : load_(*load), clients_(clients), invariants_(invariants), trace_(trace) {}

  // To be called after a node has started, and after it has worked.
  void CheckNode(SimulatedNode* node);
  // A node with a full disk gives up its snapshot, and lets the log grow for a while.
  void DiskIsFull(NodeId node) { records_[node].lacking_snapshots = 2; }
  // To be called after a message was sent.
  void CheckQueue(const Message& message, const Network& network, uint64_t now_us);
  // Whether the node has applied an update of itself, which tells others its address.
  bool IsAnnounced(const SimulatedNode& node) const;

  // The faults end now.
  void BeginCalm(uint64_t now_us);
  // To be called regularly from then on, with the leader, if there is one, and those members of its
  // group that have their files. Returns true when all stages are passed.
  bool CheckProgress(uint64_t now_us, const SimulatedNode* leader,
                     const std::vector<SimulatedNode*>& members);

 private:
  enum class Stage { kFaults, kCatchingUp, kKeepingUp, kDeleting, kFreeingSpace };
  struct Record {
    // The latest snapshot that the node was seen to have.
    SimulatedNode::SnapshotNote snapshot;
    // Snapshots that it wrote before the log had grown enough.
    uint64_t early_snapshots = 0;
    // Snapshots that it got from a leader in this stage.
    uint64_t received_snapshots = 0;
    // A node with damaged files is not waited for, and may catch up later.
    bool has_caught_up = false;
    // Its files are within their bound again after so many snapshots.
    uint64_t lacking_snapshots = 0;
  };

  // Takes note of the entries that were committed since the last call.
  void FollowLog();
  // The size of the committed log up to the index.
  uint64_t LogBytes(Index index) const;
  uint64_t LagBytes(const SimulatedNode& node) const;
  void CheckSnapshots(SimulatedNode* node);
  void CheckMemory(SimulatedNode* node);
  void Begin(Stage stage, uint64_t now_us, uint64_t patience_us);
  // Whether each member has been close to the leader at some time in this stage and term.
  bool HaveCaughtUp(uint64_t now_us, const Node& leader,
                    const std::vector<SimulatedNode*>& members);
  void CheckService(uint64_t now_us, const SimulatedNode* leader);
  bool HasSpaceReturned(uint64_t now_us, const std::vector<SimulatedNode*>& members);

  const Load& load_;
  Clients* const clients_;
  Invariants* const invariants_;
  Trace* const trace_;
  std::map<NodeId, Record> records_;
  // By index: see LogBytes.
  std::vector<uint64_t> log_bytes_{0};
  // The first update of each node in the log.
  std::map<NodeId, Index> announcements_;

  Stage stage_ = Stage::kFaults;
  uint64_t began_us_ = 0;
  uint64_t deadline_us_ = 0;
  std::set<NodeId> caught_up_;
  // The term of the latest leader.
  Term term_;
  // How many snapshots a node may need to catch up. One may be in flight when the faults end.
  uint64_t needed_snapshots_ = 1;
  // The commit index, and when it was first seen.
  Index committed_;
  uint64_t committed_us_ = 0;
};

}  // namespace raft::sim

#endif  // RAFT_SIM_LOAD_CHECKS_H_
