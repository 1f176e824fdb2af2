#include "raft-core/send_window.h"

#include <algorithm>

namespace raft {

void SendWindow::Acknowledged(uint64_t flight_bytes, uint64_t latency_ticks) {
  // The last message may exceed the limit, so even the smallest window has more than that in
  // flight.
  // With large entries it has far more, and what it cannot cure is not the link's queue.
  if (flight_bytes <= 2 * kMinBytes || limit_ == kMinBytes || latency_ticks < baseline_ticks_) {
    baseline_ticks_ = std::min(latency_ticks, election_ticks_);
  }
  peak_bytes_ = std::max(peak_bytes_, flight_bytes);
  // A latency of one tick may be no more than a tick that began between message and answer.
  const uint64_t allowed_ticks = baseline_ticks_ + std::max<uint64_t>(election_ticks_ / 5, 2);
  // The bytes that the link carries in the allowed time, at the rate of this sample.
  const uint64_t estimate = flight_bytes * (allowed_ticks + 1) / (latency_ticks + 1);
  if (latency_ticks > allowed_ticks) {
    limit_ = std::clamp(estimate, kMinBytes, limit_);
  } else {
    limit_ = std::max(limit_, std::min(estimate, 2 * flight_bytes));
  }
}

void SendWindow::Tick() {
  if (++period_ticks_ < election_ticks_) return;
  limit_ = std::clamp(2 * peak_bytes_, kMinBytes, limit_);
  period_ticks_ = 0;
  peak_bytes_ = 0;
}

}  // namespace raft
