#include "raft-wasm/node/limit_table.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace raftd {

void LimitTable::KeepMembers(const raft::Membership& membership) {
  std::vector<uint64_t> members;
  for (const raft::NodeId id : membership.Members()) members.push_back(id.value());
  database_->KeepLimitsOf(members);
}

void LimitTable::Publish(Member* member) {
  if (!member->IsLeader()) return;
  const raft::Node& raft = *member->replica()->node();
  const auto applied = member->replica()->applied();
  // The log may hold a table that the state does not have yet.
  if (applied.term != raft.term() || (term_ == raft.term() && applied.index < index_)) return;
  const redis::MemoryLimits& present = database_->memory_limits();
  redis::MemoryLimits limits;
  for (const raft::NodeId id : member->membership().Members()) {
    std::optional<uint64_t> limit = member->MaxMemoryOf(id);
    const auto row = present.find(id.value());
    if (!limit.has_value() && row != present.end() && !member->transport().IsConnected(id)) {
      limit = row->second;
    }
    if (!limit.has_value()) return;
    limits[id.value()] = *limit;
  }
  if (limits == present) return;
  const raft::Index before = raft.last_index();
  member->WriteAsLeader(redis::EncodeMemoryLimits(limits));
  if (raft.last_index() == before) return;
  term_ = raft.term();
  index_ = raft.last_index();
}

}  // namespace raftd
