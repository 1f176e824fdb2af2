// LimitTable: keeps the table of memory limits in the replicated state in step with the members.
#ifndef RAFT_WASM_NODE_LIMIT_TABLE_H_
#define RAFT_WASM_NODE_LIMIT_TABLE_H_

#include "raft-core/types.h"
#include "raft-wasm/node/member.h"
#include "raft-wasm/redis/database.h"

namespace raftd {

class LimitTable {
 public:
  // `database` is borrowed.
  explicit LimitTable(redis::Database* database) : database_(database) {}

  // To be called as each membership change is applied.
  void KeepMembers(const raft::Membership& membership);
  // On the leader: proposes the table if it has changed and the limits of all members are known.
  // A member whose limit is unknown may be of an earlier release, and would stop at the entry.
  void Publish(Member* member);

 private:
  redis::Database* const database_;
  // The entry that was proposed last.
  raft::Term term_;
  raft::Index index_;
};

}  // namespace raftd

#endif  // RAFT_WASM_NODE_LIMIT_TABLE_H_
