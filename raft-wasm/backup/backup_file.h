// The file that `raftd backup` saves: a header and the state of a snapshot, under one chain of
// checksums. The format is in docs/internals/raftd-backup-format.md.
#ifndef RAFT_WASM_BACKUP_BACKUP_FILE_H_
#define RAFT_WASM_BACKUP_BACKUP_FILE_H_

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "raft-core/status.h"
#include "raft-core/types.h"
#include "raft-storage/env.h"

namespace raftd::backup {

struct Header {
  // The last entry whose effect is in the state.
  raft::LogPosition position;
  // Milliseconds since 1970. The state has every write that was acknowledged before this time.
  uint64_t time_ms = 0;
};

// "2027-01-05 03:49:01 UTC"
std::string TimeText(uint64_t time_ms);

// Produces the bytes of a file: Begin, any number of Add, and End. Each appends to *out.
class Encoder {
 public:
  void Begin(const Header& header, std::string* out);
  void Add(std::string_view state, std::string* out);
  void End(std::string* out) { AddChunk({}, out); }

 private:
  void AddChunk(std::string_view data, std::string* out);

  uint32_t chain_ = 0;
};

class Reader {
 public:
  // Opens a file and verifies all of it. Errors: kCorruption; kInvalidConfig for another version,
  // or a file that is no backup; those of the Env.
  static raft::Status Open(raft::Env* env, const std::string& path,
                           std::unique_ptr<Reader>* reader);

  const Header& header() const { return header_; }
  // The checksum of the whole file.
  uint32_t checksum() const { return checksum_; }
  // Sets *chunk to the next piece of the state, which is empty at the end. Errors: as Open.
  raft::Status Read(std::string* chunk);

 private:
  explicit Reader(std::string path) : path_(std::move(path)) {}
  raft::Status ReadHeader();
  raft::Status Damaged(std::string_view how) const;

  const std::string path_;
  std::unique_ptr<raft::File> file_;
  Header header_;
  uint32_t checksum_ = 0;
  uint64_t offset_ = 0;
  uint32_t chain_ = 0;
};

}  // namespace raftd::backup

#endif  // RAFT_WASM_BACKUP_BACKUP_FILE_H_
