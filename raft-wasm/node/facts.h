// What there is to know about a node at one moment, and the forms in which it is told.
#ifndef RAFT_WASM_NODE_FACTS_H_
#define RAFT_WASM_NODE_FACTS_H_

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raft-core/raft.h"
#include "raft-wasm/node/addresses.h"

namespace raftd {

// How long something took, each time.
class Durations {
 public:
  // The upper ends of the classes, in microseconds; the last class has none.
  static constexpr std::array<uint64_t, 10> kBoundsUs = {
      100, 300, 1000, 3000, 10'000, 30'000, 100'000, 300'000, 1'000'000, 3'000'000};

  void Add(std::chrono::nanoseconds duration);
  uint64_t count() const { return count_; }
  uint64_t sum_us() const { return sum_us_; }
  // How many were in the class.
  uint64_t in_class(size_t i) const { return counts_[i]; }

 private:
  std::array<uint64_t, kBoundsUs.size() + 1> counts_ = {};
  uint64_t count_ = 0;
  uint64_t sum_us_ = 0;
};

struct MemberFacts {
  MemberAddress address;
  bool votes = false;
  // Whether this node is connected to it. True for itself.
  bool connected = false;
  // The last entry that it holds, as far as the leader knows; other nodes do not.
  std::optional<raft::Index> match;
};

// The replicated state after an entry, as a number: the same on all nodes that hold the same.
struct StateHash {
  raft::Index index;
  uint64_t hash = 0;
};

struct Facts {
  std::string cluster;
  raft::NodeId id;
  raft::Role role = raft::Role::kFollower;
  raft::NodeId leader;
  raft::Term term;
  raft::Index committed;
  raft::Index applied;
  raft::Index last_index;
  raft::Index snapshot;
  std::vector<MemberFacts> members;
  bool disk_full = false;
  uint64_t uptime_s = 0;
  uint16_t client_port = 0;
  size_t clients = 0;
  uint64_t max_clients = 0;
  // Clients whose reads or writes wait for a leader or a majority.
  size_t blocked_clients = 0;
  // In bytes.
  uint64_t used_memory = 0;
  uint64_t peak_memory = 0;
  uint64_t max_memory = 0;
  // The counted size of the state, and the limit that all nodes apply to it; 0: none.
  uint64_t dataset_memory = 0;
  uint64_t cluster_max_memory = 0;
  // What counts against the budget for clients.
  uint64_t client_memory = 0;
  // Requests that wait for a leader or a majority.
  size_t waiting = 0;
  size_t keys = 0;
  size_t expiring_keys = 0;
  // Only while somebody reads a recording.
  StateHash state;
  // Since the start.
  uint64_t connections = 0;
  uint64_t commands = 0;
  uint64_t elections = 0;
  uint64_t reads = 0;
  uint64_t writes = 0;
  uint64_t failures = 0;
  uint64_t evicted_clients = 0;
  Durations syncs;
};

// "leader", "follower", "candidate" or, until it is known whether an election can be won,
// "pre-candidate".
std::string_view RoleText(raft::Role role);

// Text as a string of JSON, with its quotes.
std::string JsonString(std::string_view text);

// One JSON object.
std::string StatusJson(const Facts& facts);
// In the text format of Prometheus.
std::string MetricsText(const Facts& facts);

}  // namespace raftd

#endif  // RAFT_WASM_NODE_FACTS_H_
