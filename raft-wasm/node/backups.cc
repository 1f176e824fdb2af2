#include "raft-wasm/node/backups.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "raft-core/text.h"

namespace raftd {
namespace {

// The node does nothing else while it reads a part.
constexpr size_t kBackupPartBytes = 512 << 10;
// About ten seconds, at the pace of `raftd backup`.
constexpr int kMaxFruitlessReads = 200;

}  // namespace

raft::Status Backups::Open(uint64_t id, uint64_t time_ms, const raft::Replica& replica) {
  if (open_.size() >= kMaxOpen) {
    return raft::Status(raft::StatusCode::kInUse,
                        raft::Cat(kMaxOpen, " backups are in progress; try again later"));
  }
  Backup& backup = open_[id];
  backup.wanted = replica.applied().index;
  backup.time_ms = time_ms;
  return raft::Status::Ok();
}

raft::Status Backups::Read(uint64_t id, raft::Replica* replica, std::optional<std::string>* part) {
  part->reset();
  const auto found = open_.find(id);
  if (found == open_.end()) {
    return raft::Status(raft::StatusCode::kNotFound,
                        raft::Cat("the backup is not open, or was not read for ",
                                  kIdleTimeout.count(), " seconds; start it again"));
  }
  found->second.idle = {};
  raft::Status status;
  if (!found->second.is_complete) status = Continue(&found->second, replica, &part->emplace());
  if (!status.ok() || !part->has_value()) open_.erase(found);
  return status;
}

raft::Status Backups::Continue(Backup* backup, raft::Replica* replica, std::string* part) {
  raft::Status status;
  if (backup->reader == nullptr) {
    if (replica->snapshot_index() < backup->wanted) {
      // One that is in progress may have begun too early, so each read asks again.
      replica->RequestSnapshot();
      if (replica->is_saving() || ++backup->fruitless_reads <= kMaxFruitlessReads) return status;
      return raft::Status(raft::StatusCode::kNoSpace,
                          "no snapshot can be written; free space on the node's disk, or ask "
                          "another node");
    }
    status = replica->OpenSnapshot(&backup->reader);
    if (status.ok())
      backup->encoder.Begin({backup->reader->info().position, backup->time_ms}, part);
  }
  std::string chunk;
  while (status.ok() && !backup->is_complete && part->size() < kBackupPartBytes) {
    status = backup->reader->Read(&chunk);
    backup->encoder.Add(chunk, part);
    backup->is_complete = chunk.empty();
  }
  if (!status.ok()) return raft::Status(status.code(), status.message() + "; ask another node");
  if (backup->is_complete) backup->encoder.End(part);
  return status;
}

void Backups::Tick(Clock::time_point now) {
  // If the node itself was stalled, the next request may have arrived long ago.
  const Clock::duration passed =
      std::min<Clock::duration>(now - std::exchange(last_tick_, now), kIdleTimeout / 4);
  for (auto each = open_.begin(); each != open_.end();) {
    each->second.idle += passed;
    each = each->second.idle > kIdleTimeout ? open_.erase(each) : std::next(each);
  }
}

}  // namespace raftd
