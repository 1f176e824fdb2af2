#include "raft-storage/snapshot_schedule.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace raft {
namespace {

// Snapshots that follow each other more closely are too small to hold up a group.
constexpr uint64_t kStaggeredBytes = 4 << 20;
// The unit of a lead.
constexpr uint64_t kPeriod = 1000;
// A state that has fallen to this fraction of its peak was emptied.
constexpr uint64_t kEmptiedFraction = 16;
// Files of so many times the state's size are ordinary, and less than this is not worth the work.
constexpr uint64_t kOrdinaryFactor = 3;
constexpr uint64_t kLeastReclaimedBytes = 512 << 10;

}  // namespace

void SnapshotSchedule::Restored(const SnapshotInfo& snapshot, uint64_t size, bool is_received) {
  Finished(size);
  applied_bytes_ = 0;
  lead_ = LeadByRank(snapshot.membership);
  const bool is_staggered =
      snapshot.membership.voters.size() > 1 && std::max(snapshot_bytes_, size_) >= kStaggeredBytes;
  if (!is_staggered || snapshot.position.index == Index(1)) return;
  // A node cannot know where the others stand, except for a leader whose snapshot it has received.
  // A small step parts nodes that are level, and lets none reach another that was at a distance.
  lead_ = (is_received ? kPeriod * 3 / 8 : 0) + random_->Below(kPeriod / 4);
}

void SnapshotSchedule::Begun(const ConfState& membership) {
  // Any other reason is likely to hold for all nodes at once.
  lead_ = HasLogGrown() ? 0 : LeadByRank(membership);
  applied_bytes_ = 0;
}

uint64_t SnapshotSchedule::LeadByRank(const ConfState& membership) const {
  const std::vector<NodeId>& voters = membership.voters;
  const auto rank =
      std::count_if(voters.begin(), voters.end(), [this](NodeId id) { return id < self_; });
  return kPeriod * static_cast<uint64_t>(rank) / std::max<size_t>(voters.size(), 1) % kPeriod;
}

bool SnapshotSchedule::HasLogGrown() const {
  const uint64_t period = std::max(snapshot_bytes_, size_);
  return applied_bytes_ >= period - (period < kStaggeredBytes ? 0 : period / kPeriod * lead_);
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
  was_emptied_ |= state_bytes < peak_bytes_ / kEmptiedFraction;
}

void SnapshotSchedule::Tick(uint64_t log_bytes) {
  const bool are_files_large =
      log_bytes + size_ + older_size_ > kOrdinaryFactor * state_bytes_ + kLeastReclaimedBytes;
  was_emptied_ &= are_files_large;
  const bool has_shrunk = are_files_large && (was_emptied_ || state_bytes_ < peak_bytes_ / 2);
  shrunk_ticks_ = has_shrunk ? shrunk_ticks_ + 1 : 0;
}

void SnapshotSchedule::Reclaims() {
  peak_bytes_ = state_bytes_;
  was_emptied_ = false;
  shrunk_ticks_ = 0;
}

}  // namespace raft
