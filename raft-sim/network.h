// Network: what becomes of each message between the nodes of a simulated cluster.
#ifndef RAFT_SIM_NETWORK_H_
#define RAFT_SIM_NETWORK_H_

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "raft-core/seeded_random.h"
#include "raft-core/types.h"
#include "raft-sim/speeds.h"

namespace raft::sim {

class Network {
 public:
  // Until when nothing gets from one node to the other.
  using Cuts = std::map<std::pair<NodeId, NodeId>, uint64_t>;

  explicit Network(uint64_t seed) : random_(seed) {}

  // Gives the node's links a bandwidth. Between two such nodes, messages wait in a queue for each
  // direction and arrive in order, as with TCP, unless Delay is in effect.
  void SetSpeeds(NodeId node, const Speeds& speeds) { speeds_[node] = speeds; }

  // From now until then: nothing gets from one node to the other.
  void Cut(NodeId from, NodeId to, uint64_t until_us) { cut_until_us_[{from, to}] = until_us; }
  void Lose(uint64_t percent, uint64_t until_us) { lose_ = {percent, until_us}; }
  void Repeat(uint64_t percent, uint64_t until_us) { repeat_ = {percent, until_us}; }
  // Each message takes up to so much longer.
  void Delay(uint64_t most_us, uint64_t until_us) { delay_ = {most_us, until_us}; }
  void Heal();

  const Cuts& cuts() const { return cut_until_us_; }
  bool IsCut(NodeId from, NodeId to, uint64_t now_us) const;
  // How long each copy of a message that is sent now is under way. It is lost if there is none.
  std::vector<uint64_t> Send(NodeId from, NodeId to, uint64_t bytes, uint64_t now_us);
  // The bytes that were sent and are not on the wire yet.
  uint64_t QueuedBytes(NodeId from, NodeId to, uint64_t now_us) const;
  // Whether Lose, Repeat and Delay have affected no message for a second.
  bool IsReliable(uint64_t now_us) const { return now_us >= reliable_from_us_; }

 private:
  struct Link {
    uint64_t rate = 0;
    // When its last message is on the wire, and when that arrives.
    uint64_t free_us = 0;
    uint64_t arrival_us = 0;
  };
  struct Weather {
    uint64_t value = 0;
    uint64_t until_us = 0;
    uint64_t At(uint64_t now_us) const { return now_us < until_us ? value : 0; }
  };

  // Queues a message that takes `usual_us` on an idle link, and returns how long it takes now.
  uint64_t Enqueue(NodeId from, NodeId to, uint64_t bytes, uint64_t usual_us, uint64_t now_us);

  SeededRandom random_;
  std::map<NodeId, Speeds> speeds_;
  std::map<std::pair<NodeId, NodeId>, Link> links_;
  Cuts cut_until_us_;
  Weather lose_;
  Weather repeat_;
  Weather delay_;
  uint64_t reliable_from_us_ = 0;
};

}  // namespace raft::sim

#endif  // RAFT_SIM_NETWORK_H_
