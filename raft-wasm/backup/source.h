// Source: what --restore names, a backup file or the directory of a stopped node. It is only read.
#ifndef RAFT_WASM_BACKUP_SOURCE_H_
#define RAFT_WASM_BACKUP_SOURCE_H_

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "raft-core/status.h"
#include "raft-core/types.h"
#include "raft-storage/data_directory.h"
#include "raft-wasm/redis/database.h"

namespace raftd::backup {

class Source {
 public:
  // Verifies all of the source. Errors are sentences for people: kCorruption; kInUse if the
  // directory's node is running; kInvalidConfig for another version; those of the Env.
  static raft::Status Open(raft::Env* env, const std::string& path,
                           std::unique_ptr<Source>* source);
  virtual ~Source() = default;

  // The last entry whose effect is in the data.
  virtual raft::LogPosition last() const = 0;
  // Identifies the data. Copies of a source have the same.
  virtual uint32_t checksum() const = 0;
  // Sentences that tell the user what may be missing.
  virtual std::vector<std::string> Warnings() const = 0;
  // Loads the data, once. It may leave a snapshot of last() in `scratch`.
  virtual raft::Status Load(raft::DataDirectory* scratch, redis::Database* database) = 0;
};

}  // namespace raftd::backup

#endif  // RAFT_WASM_BACKUP_SOURCE_H_
