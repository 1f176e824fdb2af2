#include "raft-sim/network.h"

#include <algorithm>

namespace raft::sim {

void Network::Heal() {
  cut_until_us_.clear();
  lose_ = repeat_ = delay_ = {};
}

bool Network::IsCut(NodeId from, NodeId to, uint64_t now_us) const {
  const auto cut = cut_until_us_.find({from, to});
  return cut != cut_until_us_.end() && now_us < cut->second;
}

std::vector<uint64_t> Network::Send(NodeId from, NodeId to, uint64_t bytes, uint64_t now_us) {
  // The same numbers are drawn whatever happens, so that a plan with one fault less goes on alike.
  const bool lost = random_.Below(100) < lose_.At(now_us);
  const bool repeated = random_.Below(100) < repeat_.At(now_us);
  const auto draw = [&] {
    const uint64_t usual_us = 300 + random_.Below(2000);
    return std::pair(usual_us, random_.Below(delay_.At(now_us) + 1));
  };
  const auto [first_us, first_delay_us] = draw();
  const auto [second_us, second_delay_us] = draw();
  if (lost || repeated || first_delay_us > 0) reliable_from_us_ = now_us + 1000 * kMs;
  if (lost || IsCut(from, to, now_us)) return {};
  const uint64_t queued_us = Enqueue(from, to, bytes, first_us, now_us);
  if (!repeated) return {queued_us + first_delay_us};
  return {queued_us + first_delay_us, queued_us - first_us + second_us + second_delay_us};
}

uint64_t Network::Enqueue(NodeId from, NodeId to, uint64_t bytes, uint64_t usual_us,
                          uint64_t now_us) {
  const auto sender = speeds_.find(from);
  const auto receiver = speeds_.find(to);
  if (sender == speeds_.end() || receiver == speeds_.end()) return usual_us;
  Link& link = links_[{from, to}];
  link.rate = std::min(sender->second.link_rate, receiver->second.link_rate);
  link.free_us = std::max(link.free_us, now_us) + TransferUs(bytes, link.rate);
  const uint64_t latency_us = std::max(sender->second.latency_us, receiver->second.latency_us);
  link.arrival_us = std::max(link.arrival_us, link.free_us + usual_us + latency_us);
  return link.arrival_us - now_us;
}

uint64_t Network::QueuedBytes(NodeId from, NodeId to, uint64_t now_us) const {
  const auto link = links_.find({from, to});
  if (link == links_.end() || link->second.free_us <= now_us) return 0;
  return (link->second.free_us - now_us) * link->second.rate / kMs;
}

}  // namespace raft::sim
