#include "raft-sim/load.h"

#include <algorithm>

#include "raft-core/seeded_random.h"
#include "raft-core/send_window.h"
#include "raft-core/text.h"
#include "raft-sim/draw.h"

namespace raft::sim {
namespace {

// The bytes of log per millisecond that a follower of these speeds is sure to take in. It receives
// a window, writes it to the log and to snapshots, and acknowledges it, and none of that overlaps.
uint64_t FollowerRate(const Speeds& speeds) {
  constexpr uint64_t kWindow = 2 * SendWindow::kMinBytes;
  constexpr uint64_t kUsualRoundTripUs = 5 * kMs;
  const uint64_t round_us = TransferUs(kWindow, speeds.link_rate) +
                            TransferUs(2 * kWindow, speeds.write_rate) + 2 * speeds.sync_us +
                            2 * speeds.latency_us + kUsualRoundTripUs;
  return kWindow * kMs / round_us;
}

void DrawSpeeds(RandomSource* random, Load* load) {
  Speeds& fast = load->fast;
  fast.link_rate = Draw(random, {1000, 1500, 2500});
  fast.latency_us = Draw(random, {0, 0, 2 * kMs});
  fast.write_rate = Draw(random, {6000, 12'000, 50'000});
  // The log is read in pieces of 256 KiB, which are not scaled down, and mostly from the cache.
  fast.read_rate = 500'000;
  fast.sync_us = Draw(random, {100, 500, 2 * kMs});
  fast.restore_rate = 20'000;
  Speeds& slow = load->slow = fast;
  slow.link_rate /= Draw(random, {1, 2, 3});
  slow.latency_us += Draw(random, {0, 0, 3 * kMs});
  slow.write_rate = Draw(random, {fast.write_rate, 2500});
  slow.read_rate = Draw(random, {fast.read_rate, 100'000});
  slow.sync_us += Draw(random, {0, 4 * kMs});
  // Loading a snapshot may silence a node for several election timeouts.
  slow.restore_rate = Draw(random, {fast.restore_rate, 2000, 700});
  // A quarter of the nodes, and more often node 3, which is the one that is absent in most groups.
  // Drawn one after the other: compilers differ in the order of operands.
  const uint64_t some = random->Below(1 << 16);
  const uint64_t others = random->Below(1 << 16);
  load->slow_nodes = some & (others | Draw(random, {0, 1 << 3}));
}

Writers DrawWriters(RandomSource* random, const Speeds& slow) {
  // A leader holds a proposal back for two election timeouts at most, so it cannot help a follower
  // that needs longer for all writes in flight. The slowest one here needs a third of that.
  const uint64_t flight_bytes = FollowerRate(slow) * (2 * kElectionUs / kMs) / 3;
  Writers writers;
  writers.count = Draw(random, {4, 8, 16});
  writers.value_bytes = std::min<uint64_t>(flight_bytes / writers.count, 4000);
  const uint64_t state_bytes = Draw(random, {100'000, 200'000, 400'000});
  writers.keys_each = std::max<uint64_t>(state_bytes / writers.flight_bytes(), 3);
  // Under a light load, a snapshot without a reason stands out.
  writers.pause_us = Draw(random, {0, 0, 0, 2 * kElectionUs});
  return writers;
}

ReplicaOptions DrawLoadedReplica(RandomSource* random, const Load& load) {
  const uint64_t state_bytes = load.writers.state_bytes();
  ReplicaOptions options;
  options.identity.cluster = 1;
  options.snapshot_bytes = state_bytes / Draw(random, {1, 2, 16});
  options.snapshot_piece_bytes = static_cast<size_t>(Draw(random, {500, 1000, 2000}));
  options.snapshot_tick_bytes = static_cast<size_t>(Draw(random, {2000, 8000}));
  options.log.segment_size = options.snapshot_bytes / Draw(random, {1, 2});
  options.log.memory_bytes = Draw(random, {20'000, 250'000});
  options.log.prepared_bytes = 2000;
  options.catch_up_bytes = Draw(random, {300'000, 1'000'000, 2'000'000});
  options.slow_writers = true;
  Config& config = options.config;
  config.heartbeat_ticks = static_cast<int>(Draw(random, {1, 2}));
  config.adaptive_flow_control = random->Below(4) > 0;
  // Fixed limits have to fit the slowest link, or heartbeats wait too long behind entries.
  config.max_inflight_bytes = config.adaptive_flow_control ? 128'000 : 30 * load.slow.link_rate;
  config.max_message_bytes = config.adaptive_flow_control ? 16'000 : config.max_inflight_bytes / 4;
  config.max_applying_bytes = 64'000;
  config.max_uncommitted_bytes = 4 * load.writers.flight_bytes();
  config.disable_proposal_forwarding = random->Below(2) == 0;
  if (random->Below(4) == 0) {
    config.read_mode = ReadMode::kLease;
    config.lease_margin_ticks = 2;
  }
  return options;
}

std::string SpeedsText(const Speeds& speeds) {
  return Cat("link ", speeds.link_rate, " kB/s +", speeds.latency_us, " us, disk ",
             speeds.write_rate, " kB/s, sync ", speeds.sync_us, " us, restore ",
             speeds.restore_rate, " kB/s");
}

}  // namespace

const Speeds& Load::SpeedsOf(NodeId node) const {
  return (slow_nodes >> node.value() % 16 & 1) != 0 ? slow : fast;
}

uint64_t Load::KeptLogBytes() const {
  return std::max(replica.catch_up_bytes.value_or(0), 3 * writers.state_bytes());
}

uint64_t Load::ToleratedLagBytes() const {
  return KeptLogBytes() / 16 + 2 * writers.flight_bytes();
}

uint64_t Load::CatchUpUs() const {
  // Some elections fail by chance. A snapshot that was in flight may be of no use any more. The
  // writers get half of the follower's rate, so the kept log takes twice as long.
  const uint64_t state_bytes = writers.state_bytes();
  return 30 * kElectionUs + 2 * TransferUs(state_bytes, slow.restore_rate) +
         2 * TransferUs(state_bytes + KeptLogBytes(), FollowerRate(slow));
}

uint64_t Load::FileBytes() const {
  // A segment ends with a whole batch.
  return 6 * std::max(writers.state_bytes(), replica.snapshot_bytes) + KeptLogBytes() +
         2 * (replica.log.segment_size + writers.flight_bytes());
}

uint64_t Load::StreamBytes() const {
  // For a piece's header, and for the heartbeats between pieces.
  constexpr uint64_t kPieceOverhead = 200;
  // After a message was lost, a window is sent again behind the one in flight.
  return 2 * kMaxPiecesInFlight * (replica.snapshot_piece_bytes + kPieceOverhead);
}

uint64_t Load::QueueBytes() const {
  // Forwarded writes share the link with what this node sent as the leader.
  return 2 * (replica.config.max_inflight_bytes + replica.config.max_message_bytes) +
         StreamBytes() + 2 * writers.flight_bytes();
}

uint64_t Load::UnwrittenBytes() const {
  return replica.config.max_inflight_bytes + replica.config.max_message_bytes +
         replica.config.max_uncommitted_bytes;
}

Load DrawLoad(uint64_t seed) {
  // The simulation, its network and its snapshots in parts use the seeds before this one.
  SeededRandom random(seed + 3);
  Load load;
  DrawSpeeds(&random, &load);
  load.writers = DrawWriters(&random, load.slow);
  load.replica = DrawLoadedReplica(&random, load);
  load.part_bytes = 2000;
  if (random.Below(4) == 0) load.delete_at_ms = 1000 + random.Below(3000);
  return load;
}

std::string ToText(const Load& load) {
  const Writers& writers = load.writers;
  const ReplicaOptions& replica = load.replica;
  return Cat(writers.count, " writers of ", writers.keys_each, " values of ", writers.value_bytes,
             " bytes pause for ", writers.pause_us / kMs, " ms; snapshot_bytes ",
             replica.snapshot_bytes, ", snapshot_piece_bytes ", replica.snapshot_piece_bytes,
             ", catch_up_bytes ", replica.catch_up_bytes.value_or(0), ", adaptive_flow_control ",
             replica.config.adaptive_flow_control, "; fast nodes: ", SpeedsText(load.fast),
             "; slow nodes: ", SpeedsText(load.slow));
}

void DrawAbsences(uint64_t nodes, uint64_t active_ms, RandomSource* random,
                  std::vector<Action>* actions) {
  // The value of a membership action that adds one learner.
  constexpr uint64_t kAddLearner = 11;
  const auto add = [&](Action::Kind kind, uint64_t at_ms, uint64_t node) {
    // Most absences last until the faults end.
    const uint64_t duration_ms = active_ms / 4 + random->Below(2 * active_ms + 1);
    actions->push_back({at_ms, kind, node, 0, duration_ms});
  };
  const auto any_time = [&] { return random->Below(active_ms + 1); };
  // A majority stays, or the log would not grow.
  for (uint64_t absent = 0; absent < (nodes - 1) / 2; ++absent) {
    const uint64_t kind = random->Below(6);
    const uint64_t node = nodes - absent;
    if (kind < 2) add(Action::Kind::kKill, 0, node);
    if (kind == 2) add(Action::Kind::kPowerLoss, any_time(), node);
    if (kind == 3) add(Action::Kind::kIsolate, any_time(), node);
    if (kind == 4) add(Action::Kind::kKill, any_time(), 0);
  }
  if (random->Below(3) == 0) {
    actions->push_back({any_time(), Action::Kind::kMembership, 0, kAddLearner, 0});
  }
  // A stable sort. With clang, libstdc++ 12's own warns of a deprecated function.
  for (auto next = actions->begin(); next != actions->end(); ++next) {
    const auto is_earlier = [](const Action& a, const Action& b) { return a.at_ms < b.at_ms; };
    std::rotate(std::upper_bound(actions->begin(), next, *next, is_earlier), next, next + 1);
  }
}

}  // namespace raft::sim
