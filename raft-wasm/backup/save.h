// The command `raftd backup`.
#ifndef RAFT_WASM_BACKUP_SAVE_H_
#define RAFT_WASM_BACKUP_SAVE_H_

#include <csignal>
#include <string>

#include "raft-core/status.h"
#include "raft-wasm/node/options.h"

namespace raftd::backup {

// Saves the data of the cluster at options.backup_node. The new file replaces options.backup_file
// only when it is complete, verified and durable. A signal handler may set *interrupted. *summary
// and errors are sentences for people.
raft::Status Save(const Options& options, const volatile std::sig_atomic_t* interrupted,
                  std::string* summary);

}  // namespace raftd::backup

#endif  // RAFT_WASM_BACKUP_SAVE_H_
