// --restore: creates the files of a first node of a new cluster, with the data of an old one.
//
// The new cluster is named NAME-restored-SUFFIX. The suffix follows from the source and the first
// members, so those find each other, and every other node is refused as one of another cluster.
// docs/internals/raftd-backup-format.md describes the files and the order in which they appear.
#ifndef RAFT_WASM_BACKUP_RESTORE_H_
#define RAFT_WASM_BACKUP_RESTORE_H_

#include <cstdint>

#include "raft-core/logger.h"
#include "raft-core/random_source.h"
#include "raft-core/status.h"
#include "raft-storage/env.h"
#include "raft-wasm/node/options.h"

namespace raftd::backup {

// The new log starts this far after the source's. Session ids are indexes, and the old cluster may
// have given out later ones, which must not come to mean other clients' sessions.
inline constexpr uint64_t kIndexGap = 1'000'000'000'000;

// To be called before each start of a node, with or without --restore. Restores options->restore
// unless the directory has been restored before, and sets options->cluster to the name under which
// the node runs. Errors are sentences for people; the node must not start then.
raft::Status PrepareNode(raft::Env* env, raft::RandomSource* random, raft::Logger* logger,
                         Options* options);

}  // namespace raftd::backup

#endif  // RAFT_WASM_BACKUP_RESTORE_H_
