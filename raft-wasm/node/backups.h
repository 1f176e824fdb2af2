// Backups: the snapshots that clients are reading from this node, each as the bytes of a backup
// file. A backup holds one open file and no other memory, and stays readable when newer snapshots
// replace its own. The commands are in docs/internals/raftd-backup-format.md.
#ifndef RAFT_WASM_NODE_BACKUPS_H_
#define RAFT_WASM_NODE_BACKUPS_H_

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "raft-core/status.h"
#include "raft-storage/replica.h"
#include "raft-wasm/backup/backup_file.h"

namespace raftd {

class Backups {
 public:
  using Clock = std::chrono::steady_clock;

  // Each takes a file descriptor.
  static constexpr size_t kMaxOpen = 32;
  // A backup that is not read for this long is closed.
  static constexpr std::chrono::seconds kIdleTimeout{20};

  // Opens a backup with everything that the replica has applied. `id` is new, and `time_ms` is for
  // the header. Errors: kInUse if too many are open.
  raft::Status Open(uint64_t id, uint64_t time_ms, const raft::Replica& replica);
  // Sets *part to the next bytes of the file: none while the snapshot is being written, and nullopt
  // after the last part. The end or an error closes the backup. Errors: kNotFound if it is not
  // open; kNoSpace if no snapshot can be written; those of reading one.
  raft::Status Read(uint64_t id, raft::Replica* replica, std::optional<std::string>* part);
  // Closes abandoned backups.
  void Tick(Clock::time_point now = Clock::now());

 private:
  struct Backup {
    // The snapshot must include this entry.
    raft::Index wanted;
    uint64_t time_ms = 0;
    // Reads that found the snapshot neither finished nor in progress.
    int fruitless_reads = 0;
    Clock::duration idle = {};
    // Null until there is such a snapshot.
    std::unique_ptr<raft::SnapshotReader> reader;
    backup::Encoder encoder;
    bool is_complete = false;
  };

  static raft::Status Continue(Backup* backup, raft::Replica* replica, std::string* part);

  std::map<uint64_t, Backup> open_;
  Clock::time_point last_tick_;
};

}  // namespace raftd

#endif  // RAFT_WASM_NODE_BACKUPS_H_
