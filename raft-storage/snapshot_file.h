// Snapshots in files `snapshot-<index>`, written and read as streams, so that a state may be larger
// than memory. A snapshot gets its name when all of it is durable. Each chunk is checked when it is
// read. The format is in docs/internals/raft-disk-format.md.
#ifndef RAFT_STORAGE_SNAPSHOT_FILE_H_
#define RAFT_STORAGE_SNAPSHOT_FILE_H_

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raft-core/membership.h"
#include "raft-core/status.h"
#include "raft-core/types.h"
#include "raft-storage/data_directory.h"

namespace raft {

// What a snapshot stands for.
struct SnapshotInfo {
  // The last entry whose effect is in the state.
  LogPosition position;
  // In force after that entry.
  ConfState membership;
};

// The indexes of the snapshots in the directory, newest first.
Status ListSnapshots(Env* env, const std::string& directory, std::vector<Index>* snapshots);

// Removes the snapshot, which must be there.
Status RemoveSnapshot(DataDirectory* directory, Index index);

// Writes one snapshot: made here, or received piece by piece.
class SnapshotWriter {
 public:
  // Begins a snapshot in a temporary file. The directory is borrowed. Only one snapshot of an index
  // may be written at a time.
  static Status Create(DataDirectory* directory, const Identity& identity, const SnapshotInfo& info,
                       std::unique_ptr<SnapshotWriter>* writer);
  // Gives up on a snapshot that was not finished.
  ~SnapshotWriter();

  // Adds to the state. After kNoSpace the snapshot is to be given up; any other error is final for
  // the whole directory.
  Status Append(std::string_view state);
  // Makes the snapshot durable and gives it its name, replacing one of the same index. Errors: as
  // Append.
  Status Finish();

  const SnapshotInfo& info() const { return info_; }
  // How many bytes the snapshot has so far.
  uint64_t size() const { return size_ + buffer_.size(); }

 private:
  SnapshotWriter(DataDirectory* directory, const SnapshotInfo& info);
  Status WriteChunk(std::string_view data);

  DataDirectory* const directory_;
  const SnapshotInfo info_;
  const std::string name_;
  std::unique_ptr<File> file_;
  uint64_t size_ = 0;
  uint32_t chain_ = 0;
  // Part of the state that does not fill a chunk yet.
  std::string buffer_;
};

class SnapshotReader {
 public:
  // Errors: kNotFound; kInvalidConfig for another version; kCorruption; those of the Env.
  static Status Open(Env* env, const std::string& directory, Index index,
                     std::unique_ptr<SnapshotReader>* reader);

  const Identity& identity() const { return identity_; }
  const SnapshotInfo& info() const { return info_; }
  // Sets *chunk to the next piece of the state. It is empty at the end, which has been reached only
  // if the whole snapshot was intact. Errors: kCorruption; those of the Env.
  Status Read(std::string* chunk);
  // How many bytes of the snapshot have been read.
  uint64_t offset() const { return offset_; }
  // How many it has, found without reading them. Less if some cannot be read.
  uint64_t Size() const;

 private:
  SnapshotReader(std::unique_ptr<File> file, std::string path)
      : file_(std::move(file)), path_(std::move(path)) {}
  Status Damaged() const;

  const std::unique_ptr<File> file_;
  const std::string path_;
  Identity identity_;
  SnapshotInfo info_;
  uint64_t offset_ = 0;
  uint32_t chain_ = 0;
};

// Reads a whole snapshot. If it is intact, *reader is at its end. Errors: as SnapshotReader.
Status CheckSnapshot(Env* env, const std::string& directory, Index index,
                     std::unique_ptr<SnapshotReader>* reader);

// Finds the latest snapshot that is intact, which takes reading it; *latest is at its end, or as it
// was if there is none. *damaged gets the newer ones, which are not intact or cannot be read.
// Errors: kInvalidConfig for one of another version; those of listing the directory.
Status FindSnapshot(Env* env, const std::string& directory, std::unique_ptr<SnapshotReader>* latest,
                    std::vector<Index>* damaged);

// Reads all that is left of the state. Errors: as SnapshotReader::Read.
Status ReadWholeState(SnapshotReader* reader, std::string* state);

}  // namespace raft

#endif  // RAFT_STORAGE_SNAPSHOT_FILE_H_
