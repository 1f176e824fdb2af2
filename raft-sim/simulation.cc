#include "raft-sim/simulation.h"

#include <algorithm>
#include <memory>

#include "raft-core/check.h"
#include "raft-core/message_codec.h"
#include "raft-sim/draw.h"

namespace raft::sim {
namespace {

constexpr uint64_t kSessionTimeoutMs = 3000;
// How long a quiet cluster may take. Some of its elections may fail by chance.
constexpr uint64_t kPatienceUs = 30'000 * kMs;

ReplicaOptions DrawReplicaOptions(RandomSource* random) {
  const auto coin = [random] { return random->Below(2) == 0; };
  ReplicaOptions options;
  options.identity.cluster = 1;
  options.log.segment_size = 400 + random->Below(6000);
  options.snapshot_bytes = 1000 + random->Below(10'000);
  options.snapshot_piece_bytes = 50 + random->Below(1000);
  Config& config = options.config;
  config.election_ticks = 10;
  config.heartbeat_ticks = 1 + static_cast<int>(random->Below(3));
  config.pre_vote = coin();
  config.check_quorum = coin();
  if (config.check_quorum && coin()) {
    config.read_mode = ReadMode::kLease;
    config.lease_margin_ticks = 2;
  }
  config.max_message_bytes = Draw(random, {0, 100, 1000, kNoLimit});
  config.max_inflight_messages = static_cast<size_t>(Draw(random, {1, 4, 256}));
  config.max_uncommitted_bytes = Draw(random, {0, 1000});
  config.disable_proposal_forwarding = coin();
  config.step_down_on_removal = coin();
  return options;
}

}  // namespace

SimulationOptions DrawOptions(uint64_t seed, uint64_t nodes, std::string_view scenario,
                              uint64_t active_ms) {
  SeededRandom random(seed);
  SimulationOptions options;
  options.seed = seed;
  options.loaded = scenario.starts_with("load");
  const uint64_t drawn = options.loaded ? Draw(&random, {3, 3, 3, 4, 5}) : 3 + random.Below(5);
  options.nodes = nodes == 0 ? drawn : nodes;
  options.active_ms = active_ms;
  options.starts_fail = scenario != "calm";
  const bool known =
      DrawPlan(scenario, options.nodes, options.active_ms, &random, &options.actions);
  RAFT_CHECK(known, "no scenario ", scenario);
  if (scenario.starts_with("load-")) {
    DrawAbsences(options.nodes, options.active_ms, &random, &options.actions);
  }
  return options;
}

Simulation::Simulation(const SimulationOptions& options, Trace* trace)
    : trace_(trace),
      random_(options.seed),
      network_(options.seed + 1),
      load_(options.loaded ? std::optional(DrawLoad(options.seed)) : std::nullopt),
      clients_(2 + options.seed % 4, load_.has_value() ? load_->writers : Writers(), &random_),
      connections_(clients_.count()),
      replica_options_(load_.has_value() ? load_->replica : DrawReplicaOptions(&random_)),
      starts_fail_(options.starts_fail) {
  if (load_.has_value()) {
    trace_->Add("load: ", ToText(*load_));
    load_checks_.emplace(&*load_, &clients_, &invariants_, trace_);
    snapshot_part_bytes_ = static_cast<size_t>(load_->part_bytes);
    if (load_->delete_at_ms > 0) {
      At(load_->delete_at_ms * kMs, [this] { clients_.BeginDeleting(); });
    }
  } else if (starts_fail_ && options.seed % 4 < 2) {
    SeededRandom parts(options.seed + 2);
    // So small and so often that much happens meanwhile: a whole state has about 200 bytes.
    snapshot_part_bytes_ = 1 + parts.Below(4);
    replica_options_.snapshot_tick_bytes = 1 + parts.Below(100);
    replica_options_.snapshot_bytes /= 4;
  }
  ConfState members;
  for (uint64_t id = 1; id <= options.nodes; ++id) members.voters.push_back(NodeId(id));
  for (uint64_t id = 1; id <= options.nodes; ++id) Start(AddNode(members));
  for (uint64_t client = 0; client < clients_.count(); ++client) {
    connections_[client].node = AnyNode();
    Ask(client);
  }
  for (const Action& action : options.actions) {
    At(action.at_ms * kMs, [this, action] {
      if (phase_ == Phase::kActive) Do(action);
    });
  }
  At(options.active_ms * kMs, [this] { load_.has_value() ? BeginCalm() : BeginQuiet(); });
  Operate();
}

bool Simulation::Step() {
  if (over()) return false;
  auto event = events_.extract(events_.begin());
  now_us_ = event.key().first;
  trace_->set_time_us(now_us_);
  event.mapped()();
  if (!violation().empty()) trace_->Add("violation: ", violation());
  return true;
}

void Simulation::At(uint64_t delay_us, std::function<void()> event) {
  events_.emplace(std::pair(now_us_ + delay_us, ++scheduled_), std::move(event));
}

void Simulation::AtNode(uint64_t delay_us, Member* member, std::function<void()> event) {
  At(delay_us, [this, member, life = member->life, event = std::move(event)] {
    if (!member->node.up() || member->life != life) return;
    if (now_us_ < member->busy_until_us) {
      AtNode(member->busy_until_us - now_us_, member, event);
    } else if (now_us_ < member->paused_until_us) {
      const uint64_t wait_us = std::min(member->paused_until_us - now_us_, 10 * kMs);
      // Under load links keep their order, so later events have to wait behind this one.
      if (load_.has_value()) member->busy_until_us = now_us_ + wait_us;
      AtNode(wait_us, member, event);
    } else {
      event();
    }
  });
}

// ---- nodes ----

Simulation::Member* Simulation::AddNode(const ConfState& first_members) {
  const NodeId id(members_.size() + 1);
  ReplicaOptions options = replica_options_;
  options.identity.node = id;
  options.first_members = first_members;
  Speeds speeds;
  if (load_.has_value()) {
    speeds = load_->SpeedsOf(id);
    network_.SetSpeeds(id, speeds);
    trace_->Add("node ", id, &load_->SpeedsOf(id) == &load_->slow ? " is slow" : " is fast");
  }
  const auto [member, added] =
      members_.try_emplace(id, options, snapshot_part_bytes_, speeds, kSessionTimeoutMs,
                           Below(1 << 30), &invariants_, trace_);
  return &member->second;
}

void Simulation::Start(Member* member) {
  if (member->node.up() || member->retired) return;
  // Power may be lost again while the node recovers.
  if (phase_ == Phase::kActive && Below(10) == 0) {
    const uint64_t operations = Below(10);
    if (starts_fail_) {
      member->node.disk()->FailAt(member->node.disk()->operations() + operations, Fault::kCrash);
    }
  }
  const Status status = member->node.Start(now_us_);
  member->busy_until_us = now_us_ + member->node.TakeBusyUs();
  if (!status.ok()) {
    trace_->Add("node ", member->node.id(), " cannot start: ", status.message());
    if (status.code() == StatusCode::kCorruption) {
      // The operator will replace it.
      if (!member->damaged) invariants_.Violate("lost without damage: ", status.message());
      return;
    }
    Stop(member, DrawSurvival(member, Below(1000)), member->down_us);
    return;
  }
  trace_->Add("node ", member->node.id(), " started");
  ++member->life;
  member->working = false;
  Tick(member);
  if (!load_checks_.has_value()) return;
  load_checks_->CheckNode(&member->node);
  AtNode(0, member, [this, member] { Announce(member); });
}

void Simulation::Stop(Member* member, const std::optional<Survival>& survival, uint64_t down_us) {
  member->node.Stop(survival);
  // The next process is not frozen.
  member->paused_until_us = 0;
  member->down_until_us = now_us_ + down_us;
  At(down_us, [this, member] {
    // It may have been started by hand and stopped again, for longer.
    if (now_us_ >= member->down_until_us) Start(member);
  });
}

void Simulation::Tick(Member* member) {
  member->node.AdvanceClock(now_us_);
  Wake(member);
  AtNode(SimulatedNode::kTickUs * 100 / member->node.speed_percent(), member,
         [this, member] { Tick(member); });
}

void Simulation::Announce(Member* member) {
  SimulatedNode& node = member->node;
  // A group that stays in a joint configuration takes no update, and would never come to rest.
  const bool is_quiet = phase_ != Phase::kActive && phase_ != Phase::kCalm;
  if (is_quiet || load_checks_->IsAnnounced(node)) return;
  if (node.raft().leader() != kNoNode && node.raft().membership().Members().Contains(node.id())) {
    MembershipChange change;
    change.steps = {{MembershipChangeType::kUpdate, node.id()}};
    static_cast<void>(node.replica()->ProposeMembershipChange(change));
    Wake(member);
  }
  AtNode(kElectionUs, member, [this, member] { Announce(member); });
}

void Simulation::Wake(Member* member) {
  if (member->working) return;
  member->working = true;
  // What comes in meanwhile is worked on together.
  const uint64_t slow = Below(50) == 0 ? 20 * kMs : 0;
  AtNode(100 + Below(1000) + slow, member, [this, member] { Work(member); });
}

void Simulation::Work(Member* member) {
  SimulatedNode& node = member->node;
  member->working = false;
  const bool is_full = now_us_ < member->full_until_us;
  node.disk()->SetCapacity(is_full ? 0 : kNoLimit);
  if (is_full && load_checks_.has_value()) load_checks_->DiskIsFull(node.id());
  const Status status = node.Work();
  const NodeId leader = node.raft().leader();
  const uint64_t busy_us = node.TakeBusyUs();
  member->busy_until_us = now_us_ + busy_us;
  for (SimulatedNode::Outgoing& outgoing : node.TakeMessages()) {
    if (outgoing.after_us == 0) {
      Transmit(member, outgoing.message);
      continue;
    }
    At(outgoing.after_us,
       [this, member, life = member->life, message = std::move(outgoing.message)] {
         if (member->node.up() && member->life == life) Transmit(member, message);
       });
  }
  for (const Answer& answer : node.TakeAnswers()) {
    At(busy_us + 100 + Below(1000), [this, answer, leader] { Hear(answer, leader); });
  }
  if (status.ok()) {
    if (load_checks_.has_value()) load_checks_->CheckNode(&node);
    if (node.HasWork()) Wake(member);
    return EndReign(member);
  }
  trace_->Add("node ", node.id(), " ends: ", status.message());
  Stop(member, DrawSurvival(member, Below(1000)), member->down_us);
}

void Simulation::Transmit(Member* member, const Message& message) {
  const NodeId to = message.to;
  std::string bytes;
  EncodeMessage(message, &bytes);
  const std::vector<uint64_t> copies = network_.Send(message.from, to, bytes.size(), now_us_);
  if (load_checks_.has_value()) load_checks_->CheckQueue(message, network_, now_us_);
  if (copies.empty() && Below(4) == 0) {
    AtNode(20 * kMs, member, [this, member, to] {
      member->node.replica()->ReportUnreachable(to);
      Wake(member);
    });
  }
  if (on_send_ && copies.empty()) on_send_(message, std::nullopt);
  for (const uint64_t delay_us : copies) {
    if (on_send_) on_send_(message, now_us_ + delay_us);
    At(delay_us, [this, bytes, member, life = member->life] {
      // What a machine was still sending may go down with it.
      const bool is_sender_gone = !member->node.up() || member->life != life;
      if (is_sender_gone && Below(2) == 0) return;
      Message arrived;
      const Status decoded = DecodeMessage(bytes, &arrived);
      RAFT_CHECK(decoded.ok(), decoded.message());
      Deliver(arrived);
    });
  }
}

void Simulation::Deliver(const Message& message) {
  const auto found = members_.find(message.to);
  if (found == members_.end() || !found->second.node.up()) return;
  Member* const member = &found->second;
  AtNode(0, member, [this, member, message] {
    trace_->Add(message.from, ">", message.to, " ", MessageTypeName(message.type), " ",
                message.term, " ", message.log_term, "/", message.index, " +",
                message.entries.size(), " ", message.commit, message.reject ? " refused" : "");
    member->node.Receive(message, now_us_);
    Wake(member);
  });
}

Simulation::Member* Simulation::Leader() {
  Member* leader = nullptr;
  for (auto& [id, member] : members_) {
    if (!member.node.up() || member.node.raft().role() != Role::kLeader) continue;
    if (leader == nullptr || member.node.raft().term() > leader->node.raft().term()) {
      leader = &member;
    }
  }
  return leader;
}

// ---- clients ----

NodeId Simulation::AnyNode() { return NodeId(1 + Below(members_.size())); }

void Simulation::Ask(uint64_t client) {
  Request request;
  if (!clients_.Next(client, &request)) return;
  Connection& connection = connections_[client];
  const uint64_t attempt = ++connection.attempt;
  Member* const member = &members_.at(connection.node);
  if (member->node.up()) {
    AtNode(100 + Below(1000), member, [this, member, request] {
      member->node.Ask(request, now_us_);
      Wake(member);
    });
  }
  // A writer that gave up on a write which the leader holds back would add to the load.
  const uint64_t patience_us = clients_.IsWriter(client) ? 4 * kElectionUs : kElectionUs;
  At(patience_us + Below(200) * kMs, [this, client, attempt] {
    if (connections_[client].attempt != attempt) return;
    connections_[client].node = AnyNode();
    Ask(client);
  });
}

void Simulation::Hear(const Answer& answer, NodeId leader) {
  Connection& connection = connections_[answer.client];
  const bool taken = clients_.Take(answer);
  // An answer to a request that was sent again elsewhere.
  if (!taken && answer.served) return;
  trace_->Add("client ", answer.client, taken ? " has its answer " : " is refused ", answer.number);
  if (!taken) connection.node = leader != kNoNode && Below(4) > 0 ? leader : AnyNode();
  const uint64_t attempt = ++connection.attempt;
  const uint64_t pause_us = taken && clients_.IsWriter(answer.client)
                                ? clients_.PauseUs(answer.client)
                                : (taken ? 1 + Below(25) : 5 + Below(30)) * kMs;
  At(pause_us, [this, client = answer.client, attempt] {
    if (connections_[client].attempt == attempt) Ask(client);
  });
}

// ---- phases ----

void Simulation::EndFaults() {
  Heal();
  for (auto& [id, member] : members_) {
    if (!member.node.up()) Start(&member);
  }
}

void Simulation::BeginCalm() {
  phase_ = Phase::kCalm;
  load_checks_->BeginCalm(now_us_);
  EndFaults();
  CheckProgressUnderLoad();
}

void Simulation::CheckProgressUnderLoad() {
  Member* const leader = Leader();
  std::vector<SimulatedNode*> group;
  if (leader != nullptr) {
    for (const NodeId id : leader->node.raft().membership().Members()) {
      if (Member& member = members_.at(id); !member.damaged) group.push_back(&member.node);
    }
  }
  if (load_checks_->CheckProgress(now_us_, leader == nullptr ? nullptr : &leader->node, group)) {
    return BeginQuiet();
  }
  At(20 * kMs, [this] { CheckProgressUnderLoad(); });
}

void Simulation::BeginQuiet() {
  trace_->Add("quiet");
  phase_ = Phase::kQuiet;
  EndFaults();
  clients_.BeginLastReads();
  for (uint64_t client = 0; client < clients_.count(); ++client) {
    if (clients_.IsWriter(client)) Ask(client);
  }
  CheckProgress(now_us_ + kPatienceUs);
}

void Simulation::CheckProgress(uint64_t deadline_us) {
  const std::string unrest = Unrest();
  if (!unrest.empty()) {
    if (now_us_ > deadline_us) {
      invariants_.Violate("no progress although all is quiet: ", unrest);
    } else {
      At(50 * kMs, [this, deadline_us] { CheckProgress(deadline_us); });
    }
    return;
  }
  if (phase_ == Phase::kAfterPowerLoss) {
    phase_ = Phase::kOver;
    if (const std::string wrong = clients_.Judge(); !wrong.empty()) invariants_.Violate(wrong);
    trace_->Add("over");
    return;
  }
  trace_->Add("all lose power");
  phase_ = Phase::kAfterPowerLoss;
  for (auto& [id, member] : members_) {
    if (member.node.up()) Stop(&member, Survival(), 10 * kMs);
  }
  clients_.BeginLastReads();
  for (uint64_t client = 0; client < clients_.count(); ++client) Ask(client);
  At(50 * kMs, [this, deadline_us = now_us_ + kPatienceUs] { CheckProgress(deadline_us); });
}

std::string Simulation::Unrest() {
  if (!clients_.AreDone()) return "clients wait for answers";
  Member* const leader = Leader();
  if (leader == nullptr) return "there is no leader";
  const Node& raft = leader->node.raft();
  for (const NodeId id : raft.membership().Members()) {
    const Member& member = members_.at(id);
    if (member.damaged) continue;
    if (!member.node.up()) return Cat("node ", id, " is down");
    if (member.node.raft().applied_index() != raft.last_index()) {
      return Cat("node ", id, " has applied ", member.node.raft().applied_index(), " entries of ",
                 raft.last_index());
    }
    if (member.node.store().Encode() != leader->node.store().Encode()) {
      invariants_.Violate("nodes ", id, " and ", leader->node.id(),
                          " have applied the same entries and hold different states");
    }
  }
  return {};
}

}  // namespace raft::sim
