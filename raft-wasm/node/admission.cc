#include "raft-wasm/node/admission.h"

#include <algorithm>
#include <utility>

#include "raft-wasm/redis/call.h"

namespace raftd {
namespace {

// One node's writes in flight may add this part of the limit, or else there is only one.
constexpr uint64_t kInFlightShare = 16;

}  // namespace

bool Admission::StateEnforcesLimit() const {
  const uint64_t limit = database_->memory_limit();
  return limit != 0 && (max_memory_ == 0 || limit <= max_memory_);
}

uint64_t Admission::LimitFor(bool amplifies) const {
  if (!StateEnforcesLimit()) return max_memory_;
  return amplifies ? database_->memory_limit() : 0;
}

void Admission::Submit(uint64_t ticket, std::string data, bool amplifies) {
  if (queue_.empty() && LimitFor(amplifies) == 0) return Propose(ticket, data, 0);
  changed_ |= queue_.empty();
  queue_.push_back({ticket, std::move(data), amplifies});
  Work();
}

void Admission::Work() {
  if (!std::exchange(changed_, false)) return;
  while (!queue_.empty()) {
    uint64_t growth = 0;
    const Verdict verdict = Judge(queue_.front(), &growth);
    if (verdict == Verdict::kWait) return;
    const Write write = std::move(queue_.front());
    queue_.pop_front();
    if (verdict == Verdict::kRefuse) {
      has_refused_ = true;
      client_->Refuse(write.ticket, redis::kOutOfMemory);
      continue;
    }
    Propose(write.ticket, write.data, growth);
  }
}

void Admission::Propose(uint64_t ticket, std::string_view data, uint64_t growth) {
  in_flight_.push_back({ticket, growth});
  in_flight_bytes_ += growth;
  client_->Propose(ticket, data);
}

Admission::Verdict Admission::Judge(const Write& write, uint64_t* growth) {
  const uint64_t limit = LimitFor(write.amplifies);
  if (limit == 0) return Verdict::kPropose;
  bool depends_on_state = false;
  *growth = database_->MostGrowth(write.data, &depends_on_state);
  if (*growth == 0 && !depends_on_state) return Verdict::kPropose;
  const uint64_t share = limit / kInFlightShare;
  if (in_flight_bytes_ > 0 && in_flight_bytes_ + *growth > share) return Verdict::kWait;
  if (StateEnforcesLimit()) return Verdict::kPropose;
  const uint64_t used = database_->used_bytes();
  // Every node may admit a write as large as this one before it sees those of the others. Once the
  // state has a higher limit, that margin would only refuse a write that fits, and for good.
  const bool needs_margin = *growth > share && database_->memory_limits().empty();
  const bool fits =
      used + in_flight_bytes_ + *growth <= limit &&
      (!needs_margin || used + *growth * client_->CountConnectedNodes() <= limit + limit / 4);
  if (HasWritesInFlight() && (depends_on_state || !fits)) return Verdict::kWait;
  if (!is_unsure_ && fits) return Verdict::kPropose;
  if (!is_unsure_ && write.ticket < passed_barrier_) return Verdict::kRefuse;
  if (asked_barrier_ == 0) asked_barrier_ = client_->AskForBarrier();
  return Verdict::kWait;
}

void Admission::Applied(uint64_t ticket) {
  changed_ = true;
  for (; !in_flight_.empty() && in_flight_.front().ticket <= ticket; in_flight_.pop_front()) {
    in_flight_bytes_ -= in_flight_.front().bytes;
  }
}

void Admission::Ready(uint64_t ticket) {
  if (ticket != asked_barrier_) return;
  passed_barrier_ = std::exchange(asked_barrier_, 0);
  is_unsure_ = false;
  changed_ = true;
}

void Admission::Failed(uint64_t ticket, std::string_view error) {
  const auto failed = std::ranges::lower_bound(in_flight_, ticket, {}, &Growth::ticket);
  if (failed != in_flight_.end() && failed->ticket == ticket) {
    in_flight_bytes_ -= failed->bytes;
    in_flight_.erase(failed);
    is_unsure_ = true;
  } else if (ticket == asked_barrier_) {
    asked_barrier_ = 0;
  } else {
    return;
  }
  // Each of them would wait for a timeout of its own, one after the other.
  for (const Write& write : std::exchange(queue_, {})) client_->Refuse(write.ticket, error);
}

bool Admission::WantsExpiredKeysFreed() const {
  if (StateEnforcesLimit() || max_memory_ == 0 || HasWritesInFlight()) return false;
  return has_refused_ || database_->used_bytes() > max_memory_ / 2;
}

}  // namespace raftd
