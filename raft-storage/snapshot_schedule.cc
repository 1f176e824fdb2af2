#include "raft-storage/snapshot_schedule.h"

#include <utility>
#include <vector>

namespace raft {
namespace {

// Snapshots that follow each other more closely are too small to hold up a group.
constexpr uint64_t kStaggeredBytes = 4 << 20;
// Files of so many times the state's size are ordinary, and less than this is not worth the work.
constexpr uint64_t kOrdinaryFactor = 3;
constexpr uint64_t kLeastReclaimedBytes = 512 << 10;

}  // namespace

void SnapshotSchedule::Restored(const SnapshotInfo& snapshot, uint64_t size) {
  Finished(size);
  applied_bytes_ = 0;
  if (period() < kStaggeredBytes) return;
  // Nodes that begin with the same snapshot would make all later ones at the same entries. So the
  // next one comes early: in a new group by even shares, and later by chance, since a node cannot
  // know where the others stand.
  const std::vector<NodeId>& voters = snapshot.membership.voters;
  if (voters.size() + snapshot.membership.learners.size() < 2) return;
  if (snapshot.position.index > Index(1)) {
    applied_bytes_ = random_->Below(period() / 4 * 3);
    return;
  }
  const auto rank =
      std::count_if(voters.begin(), voters.end(), [this](NodeId id) { return id < self_; });
  applied_bytes_ = period() / voters.size() * static_cast<uint64_t>(rank);
}

void SnapshotSchedule::FoundOlder(uint64_t size) {
  older_size_ = size;
  // The node ended before the space of what was deleted had returned.
  if (size_ < size / 2) peak_bytes_ = std::max(peak_bytes_, size);
}

void SnapshotSchedule::Finished(uint64_t size) { older_size_ = std::exchange(size_, size); }

void SnapshotSchedule::Measured(uint64_t state_bytes) {
  state_bytes_ = state_bytes;
  peak_bytes_ = std::max(peak_bytes_, state_bytes);
}

bool SnapshotSchedule::HasStateShrunk(uint64_t log_bytes) const {
  const uint64_t file_bytes = log_bytes + size_ + older_size_;
  return state_bytes_ < peak_bytes_ / 2 &&
         file_bytes > kOrdinaryFactor * state_bytes_ + kLeastReclaimedBytes;
}

}  // namespace raft
