#include "raft-storage/held_proposals.h"

#include <utility>

#include "raft-core/message.h"

namespace raft {

uint64_t SizeOf(std::span<const Bytes> batch) {
  uint64_t size = 0;
  for (const Bytes& data : batch) size += data.size() + Entry::kHeaderAllowance;
  return size;
}

void HeldProposals::Add(NodeId proposer, std::vector<Bytes> batch, uint64_t now_ticks) {
  bytes_ += SizeOf(batch);
  queues_[proposer].push_back({std::move(batch), now_ticks});
}

std::optional<std::vector<Bytes>> HeldProposals::Take(uint64_t added_ticks) {
  auto queue = queues_.upper_bound(last_);
  for (size_t left = queues_.size(); left > 0; --left, ++queue) {
    if (queue == queues_.end()) queue = queues_.begin();
    auto& [proposer, proposals] = *queue;
    if (proposals.front().added_ticks > added_ticks) continue;
    std::vector<Bytes> batch = std::move(proposals.front().batch);
    bytes_ -= SizeOf(batch);
    last_ = proposer;
    proposals.pop_front();
    if (proposals.empty()) queues_.erase(queue);
    return batch;
  }
  return std::nullopt;
}

}  // namespace raft
