// Backups: the snapshots that clients are reading from this node.
#ifndef RAFT_WASM_NODE_BACKUPS_H_
#define RAFT_WASM_NODE_BACKUPS_H_

namespace raftd {

class Backups {
 public:
  void Tick() {}
};

}  // namespace raftd

#endif  // RAFT_WASM_NODE_BACKUPS_H_
