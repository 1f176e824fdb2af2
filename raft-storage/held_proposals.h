// HeldProposals: what a leader has taken and not yet appended, while it slows the writers. The
// proposals of each node keep their order, and the nodes take turns, so that the clients of one
// cannot starve those of another.
#ifndef RAFT_STORAGE_HELD_PROPOSALS_H_
#define RAFT_STORAGE_HELD_PROPOSALS_H_

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "raft-core/bytes.h"
#include "raft-core/types.h"

namespace raft {

uint64_t SizeOf(std::span<const Bytes> batch);

class HeldProposals {
 public:
  bool empty() const { return queues_.empty(); }
  uint64_t bytes() const { return bytes_; }

  // Takes what a node has proposed together.
  void Add(NodeId proposer, std::vector<Bytes> batch, uint64_t now_ticks);
  // Takes out the next one that was added at or before a time, if there is one.
  std::optional<std::vector<Bytes>> Take(uint64_t added_ticks);

 private:
  struct Proposal {
    std::vector<Bytes> batch;
    uint64_t added_ticks = 0;
  };

  // None is empty.
  std::map<NodeId, std::deque<Proposal>> queues_;
  // Whose turn it was last.
  NodeId last_;
  uint64_t bytes_ = 0;
};

}  // namespace raft

#endif  // RAFT_STORAGE_HELD_PROPOSALS_H_
