#include "raft-storage/catch_up.h"

#include <algorithm>
#include <utility>

namespace raft {
namespace {

// Fractions of the bound: a smaller lag is ordinary, and one up to the second slows nobody.
constexpr uint64_t kOrdinaryFraction = 64;
constexpr uint64_t kLargeFraction = 16;
// In election timeouts: how long writers wait for a follower that may be loading a snapshot, and
// how long not at all for one that was too slow.
constexpr uint64_t kLoadingTimeouts = 5;
constexpr uint64_t kTooSlowTimeouts = 60;

}  // namespace

void CatchUp::Follow() {
  if (node_->role() != Role::kLeader || term_ != node_->term()) followers_.clear();
  term_ = node_->term();
  if (node_->role() != Role::kLeader) return;
  const ProgressMap& members = node_->progress();
  std::erase_if(followers_, [&](const auto& each) { return !members.contains(each.first); });
  for (const auto& [id, progress] : members) {
    if (id == node_->id()) continue;
    Follower* const follower = &followers_[id];
    Advance(id, progress, follower);
    if (!follower->is_behind || Lag(*follower) <= bound_) continue;
    // A snapshot that was old when it was sent says nothing about the follower's speed.
    const bool had_chance = follower->slowed_lag <= bound_ / 3 * 2;
    if (had_chance && IsWaitedFor(*follower) && HasEntriesFor(*follower)) {
      follower->too_slow_until_ticks = now_ticks_ + kTooSlowTimeouts * election_ticks();
    }
    follower->is_behind = follower->slows = false;
  }
}

void CatchUp::Advance(NodeId id, const Progress& progress, Follower* follower) {
  const auto sender = senders_->find(id);
  const bool gets_snapshot = progress.state() == ProgressState::kSnapshot;
  const uint64_t arrived =
      gets_snapshot && sender != senders_->end() ? sender->second.arrived() : 0;
  const Index position = gets_snapshot ? progress.pending_snapshot() : progress.match();
  const Index before = std::exchange(follower->position, position);
  const uint64_t arrived_before = std::exchange(follower->snapshot_bytes, arrived);
  // The first acknowledgement after a snapshot changes no position, but ends a long silence.
  const bool has_loaded = !gets_snapshot && arrived_before > 0 && position >= before;
  if (position <= before && arrived <= arrived_before && !has_loaded) return;
  follower->advanced_ticks = now_ticks_;
  follower->unreachable = false;
  // The log must be kept from now on, not only from the next tick.
  follower->is_behind |= gets_snapshot && position > before && bound_ > 0;
  if (!follower->slows) return;
  const uint64_t bytes =
      gets_snapshot ? arrived - std::min(arrived_before, arrived) : BytesBetween(before, position);
  follower->credit += static_cast<int64_t>(bytes / 2);
}

void CatchUp::Tick(uint64_t bound) {
  ++now_ticks_;
  bound_ = bound;
  Follow();
  for (auto& [id, follower] : followers_) {
    Judge(&follower, node_->progress().at(id).state() == ProgressState::kSnapshot);
  }
  committed_ = node_->committed_index();
}

void CatchUp::Judge(Follower* follower, bool gets_snapshot) {
  const Index committed = node_->committed_index();
  const uint64_t lag = Lag(*follower);
  const bool has_caught_up =
      !gets_snapshot && (follower->position >= committed_ || lag <= bound_ / kOrdinaryFraction);
  const bool was_behind = follower->is_behind;
  // One that loads a snapshot may be silent for long enough to lose its connection.
  const bool is_there = (gets_snapshot || !follower->unreachable) &&
                        (was_behind ? HasAdvancedWithin(*follower, kCatchUpTimeouts)
                                    : follower->advanced_ticks >= now_ticks_ - 1);
  follower->is_behind =
      bound_ > 0 && is_there && HasEntriesFor(*follower) && lag <= bound_ && !has_caught_up;
  // Waiting for it would not have been in vain.
  if (has_caught_up) follower->too_slow_until_ticks = 0;

  bool hardly_gains = false;
  const bool is_measured = was_behind && !gets_snapshot && lag > bound_ / kLargeFraction;
  if (!is_measured || now_ticks_ - follower->period_ticks >= election_ticks()) {
    // At a third more than the writers' rate, it takes writes of three times the lag.
    hardly_gains = is_measured && 3 * BytesBetween(follower->period_position, follower->position) <
                                      4 * BytesBetween(follower->period_committed, committed);
    follower->period_ticks = now_ticks_;
    follower->period_position = follower->position;
    follower->period_committed = committed;
  }
  if (!follower->slows) follower->slowed_lag = lag;
  follower->slows = may_slow_ && follower->is_behind &&
                    now_ticks_ >= follower->too_slow_until_ticks &&
                    (follower->slows || hardly_gains || lag > bound_ / 2);
  // Neither what was saved up nor a debt may count for long.
  const auto most = static_cast<int64_t>(IsWaitedFor(*follower) ? bound_ / kLargeFraction : 0);
  follower->credit = std::clamp(follower->credit, -most, most);
}

void CatchUp::ReportUnreachable(NodeId follower) {
  const auto found = followers_.find(follower);
  if (found != followers_.end()) found->second.unreachable = true;
}

std::optional<Index> CatchUp::KeptAfter() const {
  std::optional<Index> kept;
  for (const auto& [id, follower] : followers_) {
    if (follower.is_behind) kept = std::min(kept.value_or(follower.position), follower.position);
  }
  return kept;
}

bool CatchUp::SlowsWriters() const {
  return std::any_of(followers_.begin(), followers_.end(),
                     [this](const auto& each) { return IsWaitedFor(each.second); });
}

bool CatchUp::HasCredit() const {
  return std::all_of(followers_.begin(), followers_.end(), [this](const auto& each) {
    return !IsWaitedFor(each.second) || each.second.credit > 0;
  });
}

void CatchUp::Spend(uint64_t bytes) {
  for (auto& [id, follower] : followers_) {
    if (IsWaitedFor(follower)) follower.credit -= static_cast<int64_t>(bytes);
  }
}

bool CatchUp::IsWaitedFor(const Follower& follower) const {
  return follower.slows && !follower.unreachable &&
         HasAdvancedWithin(follower, follower.snapshot_bytes > 0 ? kLoadingTimeouts : 1);
}

bool CatchUp::HasAdvancedWithin(const Follower& follower, uint64_t timeouts) const {
  return follower.advanced_ticks.has_value() &&
         now_ticks_ - *follower.advanced_ticks <= timeouts * election_ticks();
}

bool CatchUp::HasEntriesFor(const Follower& follower) const {
  return follower.position.Next() >= storage_->FirstIndex();
}

uint64_t CatchUp::Lag(const Follower& follower) const {
  return BytesBetween(follower.position, node_->committed_index());
}

uint64_t CatchUp::BytesBetween(Index after, Index last) const {
  return after < last ? storage_->LogBytesAfter(after) - storage_->LogBytesAfter(last) : 0;
}

}  // namespace raft
