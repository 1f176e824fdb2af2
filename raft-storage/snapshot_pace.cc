#include "raft-storage/snapshot_pace.h"

#include <algorithm>

namespace raft {
namespace {

constexpr int64_t kPartsToLog = 2;
// A burst and its rest take so many times as long as the burst.
constexpr int64_t kCycle = 3;
// After so many ticks without entries, a snapshot grows so many times as fast. Fewer may pass
// between two writes on a slow disk, where hurrying would make it slower still.
constexpr int kIdleTicks = 5;
constexpr int64_t kIdleFactor = 4;
// A snapshot begins with a fraction of a tick's bytes.
constexpr int64_t kFirstFraction = 4;

}  // namespace

void SnapshotPace::Begin() {
  allowed_bytes_ = std::max<int64_t>(tick_bytes_ / kFirstFraction, 1);
  burst_ticks_ = rest_ticks_ = 0;
  speed_ = 1;
}

void SnapshotPace::Tick() {
  if (idle_ticks_ == kIdleTicks) {
    allowed_bytes_ = std::max(allowed_bytes_, kIdleFactor * tick_bytes_);
    return;
  }
  ++idle_ticks_;
  if (rest_ticks_ > 0) {
    --rest_ticks_;
  } else if (burst_ticks_++ == 0) {
    allowed_bytes_ = std::max(allowed_bytes_, speed_ * kCycle * tick_bytes_);
  }
}

void SnapshotPace::Applied(uint64_t entry_bytes) {
  idle_ticks_ = 0;
  allowed_bytes_ += kPartsToLog * static_cast<int64_t>(entry_bytes);
}

void SnapshotPace::Wrote(uint64_t bytes) {
  allowed_bytes_ -= static_cast<int64_t>(bytes);
  if (MayWrite() || burst_ticks_ == 0) return;
  speed_ = burst_ticks_ == 1 ? std::min(speed_ + 1, kIdleFactor) : 1;
  rest_ticks_ = (kCycle - 1) * burst_ticks_;
  burst_ticks_ = 0;
}

bool SnapshotPace::IsOverdue() const {
  return allowed_bytes_ > std::max(kIdleFactor, speed_ * kCycle + 1) * tick_bytes_;
}

}  // namespace raft
