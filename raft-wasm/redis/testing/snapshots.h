// Snapshots of a database on a simulated disk.
#ifndef RAFT_WASM_REDIS_TESTING_SNAPSHOTS_H_
#define RAFT_WASM_REDIS_TESTING_SNAPSHOTS_H_

#include <memory>
#include <string>

#include "raft-storage/data_directory.h"
#include "raft-storage/snapshot_file.h"
#include "raft-storage/testing/simulated_disk.h"
#include "raft-wasm/redis/database.h"

namespace redis::testing {

// Restores a database from a snapshot that `fill` writes.
template <typename Fill>
raft::Status RestoreFrom(const Fill& fill, Database* to) {
  raft::SimulatedDisk disk;
  const raft::Index index(5);
  std::unique_ptr<raft::DataDirectory> directory;
  std::unique_ptr<raft::SnapshotWriter> writer;
  std::unique_ptr<raft::SnapshotReader> reader;
  raft::Status status = raft::DataDirectory::Open(&disk, "data", &directory);
  if (status.ok()) {
    status =
        raft::SnapshotWriter::Create(directory.get(), {}, {{raft::Term(1), index}, {}}, &writer);
  }
  if (status.ok()) status = fill(writer.get());
  if (status.ok()) status = writer->Finish();
  if (status.ok()) status = raft::SnapshotReader::Open(&disk, "data", index, &reader);
  return status.ok() ? to->Restore(reader.get()) : status;
}

inline raft::Status CopyBySnapshot(Database* from, Database* to) {
  return RestoreFrom([from](raft::SnapshotWriter* writer) { return from->Save(writer); }, to);
}

inline std::string StateOf(const Database& database) {
  StringSink sink;
  database.Write(&sink);
  return sink.TakeText();
}

}  // namespace redis::testing

#endif  // RAFT_WASM_REDIS_TESTING_SNAPSHOTS_H_
