// Simulation: a cluster with its clients in virtual time. Everything follows from the options: the
// same ones give the same run on every platform, event by event.
//
// While the plan lasts, all sorts of things happen. Then all is quiet: what was cut is healed, what
// was down is up, and the cluster has to get over it: every client gets its answers, and all nodes
// come to the same state. Then all nodes lose power at once, and once more. The invariants are
// checked after every event, and in the end what the clients saw is judged.
//
// Under load, links and disks take time, and writers of large values join the clients. They go on
// after the plan has ended, and it becomes quiet only when the cluster has passed LoadChecks.
#ifndef RAFT_SIM_SIMULATION_H_
#define RAFT_SIM_SIMULATION_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raft-core/seeded_random.h"
#include "raft-sim/action.h"
#include "raft-sim/clients.h"
#include "raft-sim/invariants.h"
#include "raft-sim/load.h"
#include "raft-sim/load_checks.h"
#include "raft-sim/network.h"
#include "raft-sim/simulated_node.h"
#include "raft-sim/trace.h"

namespace raft::sim {

// How long a plan lasts unless told otherwise.
inline constexpr uint64_t kActiveMs = 4000;

// So many may begin a group; each sends to each.
inline constexpr uint64_t kMostFirstNodes = 100;

struct SimulationOptions {
  uint64_t seed = 1;
  // Those that begin the group; others may join.
  uint64_t nodes = 3;
  std::vector<Action> actions;
  // When it becomes quiet.
  uint64_t active_ms = kActiveMs;
  // Whether power may be lost again while a node starts. Where it may, two of four seeds have nodes
  // that write their snapshots in parts.
  bool starts_fail = true;
  // Whether the cluster is under the load that DrawLoad gives for the seed.
  bool loaded = false;
};

// The options of a seed: 3 to 7 nodes (under load, up to 5), unless `nodes` says how many, and a
// plan. REQUIRES: there is such a scenario.
SimulationOptions DrawOptions(uint64_t seed, uint64_t nodes, std::string_view scenario,
                              uint64_t active_ms = kActiveMs);

class Simulation {
 public:
  struct Member {
    template <class... Arguments>
    explicit Member(const Arguments&... arguments) : node(arguments...) {}
    SimulatedNode node;
    // Counts the starts.
    uint64_t life = 0;
    bool working = false;
    uint64_t paused_until_us = 0;
    // It waits for its disk, or loads a snapshot.
    uint64_t busy_until_us = 0;
    uint64_t full_until_us = 0;
    uint64_t down_until_us = 0;
    // How long it stays down when its disk fails.
    uint64_t down_us = 100'000;
    // Its files are not what they were; it may not be able to start again.
    bool damaged = false;
    // It was removed, and switched off.
    bool retired = false;
    bool was_member = false;
    // The last term that it was seen to lead.
    Term led;
  };
  // Told of each message between nodes, and when it arrives, unless it is lost.
  using SendListener = std::function<void(const Message&, std::optional<uint64_t> arrives_us)>;

  // The trace is borrowed.
  Simulation(const SimulationOptions& options, Trace* trace);
  Simulation(const Simulation&) = delete;
  Simulation& operator=(const Simulation&) = delete;

  // Lets the next thing happen. Returns false when the run is over.
  bool Step();
  void OnSend(SendListener listener) { on_send_ = std::move(listener); }

  uint64_t now_us() const { return now_us_; }
  bool over() const { return phase_ == Phase::kOver || !violation().empty(); }
  // What was wrong; empty if all was well so far.
  const std::string& violation() const { return invariants_.violation(); }
  const std::map<NodeId, Member>& members() const { return members_; }
  const Network& network() const { return network_; }
  const Invariants& invariants() const { return invariants_; }
  const Clients& clients() const { return clients_; }

 private:
  enum class Phase { kActive, kCalm, kQuiet, kAfterPowerLoss, kOver };
  struct Connection {
    NodeId node;
    uint64_t attempt = 0;
  };

  uint64_t Below(uint64_t bound) { return random_.Below(bound); }
  void At(uint64_t delay_us, std::function<void()> event);
  // Something that happens in a node's process: never, if it has ended by then; later, if it is
  // frozen or busy.
  void AtNode(uint64_t delay_us, Member* member, std::function<void()> event);

  // ---- nodes (simulation.cc) ----
  Member* AddNode(const ConfState& first_members);
  void Start(Member* member);
  // Without a survival the disk keeps its power.
  void Stop(Member* member, const std::optional<Survival>& survival, uint64_t down_us);
  void Tick(Member* member);
  // As raftd does, a node proposes an update of itself again and again until it has applied one.
  void Announce(Member* member);
  void Wake(Member* member);
  void Work(Member* member);
  void Transmit(Member* member, const Message& message);
  void Deliver(const Message& message);
  Member* Leader();

  // ---- clients ----
  void Ask(uint64_t client);
  void Hear(const Answer& answer, NodeId leader);
  NodeId AnyNode();

  // ---- what happens to the cluster (faults.cc) ----
  // Whom an action means; null if nobody leads.
  Member* Choose(uint64_t node);
  // Who does what an operator wants. If nobody leads, the trace says so.
  Member* AskLeader();
  // At how many percent of the true speed a clock runs that is told to run at so many.
  uint64_t SpeedFor(uint64_t percent) const;
  void Do(const Action& action);
  // What is left of a disk's unsynced changes.
  Survival DrawSurvival(Member* member, uint64_t value);
  void DoToNode(const Action& action, Member* member);
  // If the node has just become leader, and reigns are short now.
  void EndReign(Member* member);
  void Damage(Member* member, uint64_t value);
  void Heal();
  void ChangeMembership(uint64_t value);
  void Propose(Member* leader, const MembershipChange& change);
  // What an operator does by himself: replaces damaged nodes, and switches off those removed.
  void Operate();

  // ---- phases ----
  void EndFaults();
  void BeginCalm();
  void CheckProgressUnderLoad();
  void BeginQuiet();
  void CheckProgress(uint64_t deadline_us);
  // Why the cluster has not come to rest; empty if it has.
  std::string Unrest();

  Trace* const trace_;
  SeededRandom random_;
  Invariants invariants_;
  Network network_;
  const std::optional<Load> load_;
  Clients clients_;
  // Only under load.
  std::optional<LoadChecks> load_checks_;
  std::vector<Connection> connections_;
  ReplicaOptions replica_options_;
  // 0: snapshots are written at once.
  size_t snapshot_part_bytes_ = 0;
  const bool starts_fail_;
  std::map<NodeId, Member> members_;
  std::map<std::pair<uint64_t, uint64_t>, std::function<void()>> events_;
  SendListener on_send_;
  uint64_t short_reigns_until_us_ = 0;
  uint64_t reign_us_ = 0;
  uint64_t scheduled_ = 0;
  uint64_t now_us_ = 0;
  Phase phase_ = Phase::kActive;
};

}  // namespace raft::sim

#endif  // RAFT_SIM_SIMULATION_H_
