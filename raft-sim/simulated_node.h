// SimulatedNode: one machine of a simulated cluster: its disk, its clock and, while it is up, its
// replica with a key-value store. All but time, network and faults is the code that nodes really
// run.
#ifndef RAFT_SIM_SIMULATED_NODE_H_
#define RAFT_SIM_SIMULATED_NODE_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "raft-core/seeded_random.h"
#include "raft-sim/invariants.h"
#include "raft-sim/request.h"
#include "raft-sim/speeds.h"
#include "raft-storage/replica.h"
#include "raft-storage/testing/simulated_disk.h"
#include "raft-wasm/key_value_store.h"

namespace raft::sim {

class SimulatedNode : private Application {
 public:
  static constexpr uint64_t kTickUs = 10'000;

  struct Outgoing {
    Message message;
    // How long the node had been busy when it sent the message: see TakeBusyUs.
    uint64_t after_us = 0;
  };
  struct SnapshotNote {
    // Found at a start, begun from the node's own state, or received.
    enum class Origin { kDisk, kState, kLeader };
    Origin origin = Origin::kDisk;
    Index index;
    uint64_t bytes = 0;
  };

  // Writes its state into snapshots in parts of so many bytes, or at once if there are none.
  // Invariants and logger are borrowed. The node is down, and its disk empty.
  SimulatedNode(const ReplicaOptions& options, size_t part_bytes, const Speeds& speeds,
                uint64_t session_timeout_ms, uint64_t seed, Invariants* invariants, Logger* logger);

  NodeId id() const { return options_.identity.node; }
  bool up() const { return replica_ != nullptr; }
  // REQUIRES: up().
  const Node& raft() const { return *replica_->node(); }
  // For what judges or draws it.
  const Raft& protocol() const { return raft().raft(); }
  NodeStatus status() const { return replica_->node()->GetStatus(); }
  Replica* replica() { return replica_.get(); }
  const KeyValueStore& store() const { return store_; }
  SimulatedDisk* disk() { return disk_.get(); }
  // The snapshot that the node has loaded or begun last.
  const SnapshotNote& last_snapshot() const { return last_snapshot_; }

  // Starts the node at a time. Errors: as Replica::Open.
  Status Start(uint64_t now_us);
  // Ends the process. With a survival the disk has lost power too.
  void Stop(const std::optional<Survival>& survival);
  // Lets the clock run at so many percent of the true speed from now on.
  void SetSpeed(uint64_t percent, uint64_t now_us);
  uint64_t speed_percent() const { return speed_percent_; }

  // Inputs. Each first lets the ticks pass that are due by the node's clock, as a program does that
  // was frozen for a while. REQUIRES: up().
  void AdvanceClock(uint64_t now_us);
  void Receive(const Message& message, uint64_t now_us);
  void Ask(const Request& request, uint64_t now_us);
  // Does the work at hand. After an error the node has to be stopped.
  Status Work();
  // Whether there is work left that waits for nothing. REQUIRES: up().
  bool HasWork() const { return replica_->HasWork(); }

  // What the node has sent since the last time.
  std::vector<Outgoing> TakeMessages() { return std::exchange(messages_, {}); }
  std::vector<Answer> TakeAnswers() { return std::exchange(answers_, {}); }
  // How long the disk and the loading of snapshots have taken since the last time. The node does
  // nothing else for that long.
  uint64_t TakeBusyUs();

 private:
  void Send(const Message& message) override;
  void Apply(const Entry& entry) override;
  void Read(const Bytes& context) override;
  Status Save(SnapshotWriter* writer) override;
  std::unique_ptr<StateSaver> BeginSave(SnapshotWriter* writer) override;
  Status Restore(SnapshotReader* reader) override;
  uint64_t StateBytes() const override { return store_.bytes(); }

  uint64_t BusyUs() const;
  uint64_t ClockUs(uint64_t now_us) const;
  void AnswerWaiting(const std::string& name, Answer answer);

  const ReplicaOptions options_;
  const size_t part_bytes_;
  const Speeds speeds_;
  Invariants* const invariants_;
  Logger* const logger_;
  SeededRandom random_;
  std::unique_ptr<SimulatedDisk> disk_ = std::make_unique<SimulatedDisk>();
  std::unique_ptr<Replica> replica_;
  KeyValueStore store_;
  SnapshotNote last_snapshot_;
  // Of the snapshots that were loaded since TakeBusyUs.
  uint64_t restored_bytes_ = 0;

  // The clock: what it showed at a time, and its speed since.
  uint64_t clock_us_ = 0;
  uint64_t clock_set_us_ = 0;
  uint64_t speed_percent_ = 100;
  uint64_t next_tick_us_ = 0;

  // Requests without an answer, by a name for what they wait for.
  std::map<std::string, Request> waiting_;
  std::vector<Outgoing> messages_;
  std::vector<Answer> answers_;
};

}  // namespace raft::sim

#endif  // RAFT_SIM_SIMULATED_NODE_H_
