#include "raft-sim/load_checks.h"

#include <algorithm>
#include <optional>

#include "raft-core/membership.h"

namespace raft::sim {
namespace {

// So long after the faults, delayed messages arrive, and timeouts expire that the faults began.
constexpr uint64_t kAftermathUs = 5 * kElectionUs;
// How long the nodes have to keep up before they are asked to be close to the leader again.
constexpr uint64_t kKeepUpUs = 15 * kElectionUs;
// A leader may hold proposals back for two election timeouts, and the writers may pause as long.
constexpr uint64_t kLongestStallUs = 5 * kElectionUs;
// The space of deleted data returns within about 30 election timeouts.
constexpr uint64_t kFreeSpaceUs = 40 * kElectionUs;
// Files that exceed three times the state by less than 512 KiB stay. The rest is for headers.
constexpr uint64_t kUnreclaimedBytes = 528 << 10;
// To get rid of deleted data takes two snapshots, and two more if it was only half deleted then.
constexpr uint64_t kSnapshotsPerDeletion = 4;

}  // namespace

void LoadChecks::FollowLog() {
  for (Index index(log_bytes_.size()); index <= invariants_->committed(); index = index.Next()) {
    const std::optional<Entry> entry = invariants_->CommittedEntry(index);
    log_bytes_.push_back(log_bytes_.back() + (entry.has_value() ? entry->EncodedSize() : 0));
    MembershipChange change;
    if (!entry.has_value() || entry->type == EntryType::kNormal ||
        !DecodeChange(entry->data.view(), &change).ok()) {
      continue;
    }
    for (const SingleChange& step : change.steps) {
      if (step.type == MembershipChangeType::kUpdate) announcements_.try_emplace(step.node, index);
    }
  }
}

uint64_t LoadChecks::LogBytes(Index index) const {
  return log_bytes_[static_cast<size_t>(std::min<uint64_t>(index.value(), log_bytes_.size() - 1))];
}

uint64_t LoadChecks::LagBytes(const SimulatedNode& node) const {
  return log_bytes_.back() - (node.up() ? LogBytes(node.raft().applied_index()) : 0);
}

bool LoadChecks::IsAnnounced(const SimulatedNode& node) const {
  const auto found = announcements_.find(node.id());
  return found != announcements_.end() && found->second <= node.raft().applied_index();
}

// ---- bounds ----

void LoadChecks::CheckNode(SimulatedNode* node) {
  FollowLog();
  CheckSnapshots(node);
  CheckMemory(node);
  const uint64_t bytes = node->disk()->UsedBytes();
  const uint64_t bound = load_.FileBytes();
  if (bytes > bound && records_[node->id()].lacking_snapshots == 0) {
    invariants_->Violate("the files of node ", node->id(), " take ", bytes, " bytes, more than ",
                         bound);
  }
}

void LoadChecks::CheckSnapshots(SimulatedNode* node) {
  using Origin = SimulatedNode::SnapshotNote::Origin;
  Record& record = records_[node->id()];
  const SimulatedNode::SnapshotNote& latest = node->last_snapshot();
  if (latest.index == record.snapshot.index || latest.index != node->replica()->snapshot_index()) {
    return;
  }
  const SimulatedNode::SnapshotNote before = std::exchange(record.snapshot, latest);
  if (latest.origin == Origin::kDisk) return;
  if (record.lacking_snapshots > 0) --record.lacking_snapshots;
  const bool received = latest.origin == Origin::kLeader;
  trace_->Add("node ", node->id(), received ? " has loaded" : " has written", " a snapshot of ",
              latest.bytes, " bytes at entry ", latest.index);
  if (received) {
    ++record.received_snapshots;
    const uint64_t allowed = record.has_caught_up ? 0 : needed_snapshots_;
    if (stage_ == Stage::kFaults || record.received_snapshots <= allowed) return;
    invariants_->Violate("endless catch-up: node ", node->id(),
                         allowed == 0 ? " had caught up, and needed a snapshot again"
                                      : Cat(" has loaded ", record.received_snapshots,
                                            " snapshots since the faults ended"),
                         "; it is ", LagBytes(*node), " bytes behind");
    return;
  }
  const uint64_t grown_bytes = LogBytes(latest.index) - LogBytes(before.index);
  if (grown_bytes >= std::max(load_.replica.snapshot_bytes, before.bytes) * 3 / 4) return;
  // Each node may need one snapshot that names it.
  const uint64_t allowed = records_.size() + (clients_->deletes() ? kSnapshotsPerDeletion : 0);
  if (++record.early_snapshots > allowed) {
    invariants_->Violate("storm of snapshots: node ", node->id(), " has written ",
                         record.early_snapshots, " that were not due, the last one of ",
                         latest.bytes, " bytes after ", grown_bytes, " bytes of log");
  }
}

void LoadChecks::CheckMemory(SimulatedNode* node) {
  const UnstableLog& unstable = node->protocol().log().unstable();
  uint64_t bytes = node->replica()->held_bytes();
  for (Index index = unstable.offset(); index <= unstable.LastIndex(); index = index.Next()) {
    bytes += unstable.At(index).data.size();
  }
  if (bytes > load_.UnwrittenBytes()) {
    invariants_->Violate("node ", node->id(), " has ", bytes,
                         " bytes of entries only in memory, more than ", load_.UnwrittenBytes());
  }
}

void LoadChecks::CheckQueue(const Message& message, const Network& network, uint64_t now_us) {
  // The first piece was answered, so all that was sent before it has left the link.
  const bool streams =
      message.type == MessageType::kSnap && message.offset > 0 && !message.snapshot->data.empty();
  // After each loss or stale refusal a leader sends a window of entries again. With TCP there are
  // none, unless the connection ends, and its queue with it.
  if (!streams && !network.IsReliable(now_us)) return;
  const uint64_t bytes = network.QueuedBytes(message.from, message.to, now_us);
  const uint64_t bound = streams ? load_.StreamBytes() : load_.QueueBytes();
  if (bytes <= bound) return;
  invariants_->Violate("node ", message.from, " has queued ", bytes, " bytes for node ", message.to,
                       ", more than ", bound);
}

// ---- progress ----

void LoadChecks::BeginCalm(uint64_t now_us) {
  trace_->Add("the faults end, and the load goes on");
  Begin(Stage::kCatchingUp, now_us, load_.CatchUpUs());
}

void LoadChecks::Begin(Stage stage, uint64_t now_us, uint64_t patience_us) {
  stage_ = stage;
  began_us_ = committed_us_ = now_us;
  deadline_us_ = now_us + patience_us;
  caught_up_.clear();
  for (auto& [id, record] : records_) record.received_snapshots = 0;
}

bool LoadChecks::CheckProgress(uint64_t now_us, const SimulatedNode* leader,
                               const std::vector<SimulatedNode*>& members) {
  CheckService(now_us, leader);
  if (leader == nullptr) return false;
  switch (stage_) {
    case Stage::kFaults:
      break;
    case Stage::kCatchingUp:
      if (now_us < began_us_ + kAftermathUs || !HaveCaughtUp(now_us, leader->raft(), members) ||
          leader->raft().HasPendingMembershipChange()) {
        break;
      }
      trace_->Add("all nodes have caught up");
      for (const NodeId id : caught_up_) records_[id].has_caught_up = true;
      Begin(Stage::kKeepingUp, now_us, kKeepUpUs + load_.CatchUpUs());
      break;
    case Stage::kKeepingUp:
      if (now_us < began_us_ + kKeepUpUs || !HaveCaughtUp(now_us, leader->raft(), members)) break;
      trace_->Add("all nodes have kept up");
      clients_->BeginDeleting();
      Begin(Stage::kDeleting, now_us, load_.CatchUpUs());
      break;
    case Stage::kDeleting:
      if (clients_->HaveDeleted()) {
        trace_->Add("the writers have deleted their keys");
        Begin(Stage::kFreeingSpace, now_us, kFreeSpaceUs);
      } else if (now_us > deadline_us_) {
        invariants_->Violate("no progress under load: the writers cannot delete their keys");
      }
      break;
    case Stage::kFreeingSpace:
      return HasSpaceReturned(now_us, members);
  }
  return false;
}

void LoadChecks::CheckService(uint64_t now_us, const SimulatedNode* leader) {
  if (std::exchange(committed_, invariants_->committed()) != committed_) committed_us_ = now_us;
  const bool is_new = leader != nullptr && leader->raft().term() != term_;
  // A commit may need a node that has to catch up first.
  const uint64_t patience_us = stage_ == Stage::kCatchingUp ? load_.CatchUpUs() : kLongestStallUs;
  if (stage_ != Stage::kCatchingUp && (leader == nullptr || is_new)) {
    invariants_->Violate("the leader of term ", term_, " was lost under load, without a fault");
  } else if (now_us - committed_us_ > patience_us) {
    invariants_->Violate("no progress under load: nothing was committed for ",
                         (now_us - committed_us_) / kMs, " ms");
  } else if (leader == nullptr && now_us > deadline_us_) {
    invariants_->Violate("no progress under load: there is no leader");
  }
  if (!is_new) return;
  term_ = leader->raft().term();
  // Each leader may send its own. After a full disk, its latest one may be too old to be of use.
  needed_snapshots_ += records_[leader->id()].lacking_snapshots > 0 ? 2 : 1;
  caught_up_.clear();
}

bool LoadChecks::HaveCaughtUp(uint64_t now_us, const Node& leader,
                              const std::vector<SimulatedNode*>& members) {
  bool all = true;
  for (const SimulatedNode* node : members) {
    const uint64_t lag_bytes = LagBytes(*node);
    // However little it lacks, a node needs a snapshot if the leader has dropped that.
    const Progress& progress = leader.progress().at(node->id());
    const bool follows = progress.state() == ProgressState::kReplicate &&
                         progress.match().Next() >= leader.first_index();
    if (follows && lag_bytes <= load_.ToleratedLagBytes()) caught_up_.insert(node->id());
    if (caught_up_.contains(node->id())) continue;
    all = false;
    if (now_us <= deadline_us_) continue;
    invariants_->Violate("endless catch-up: node ", node->id(), " is ", lag_bytes,
                         " bytes behind after ", (now_us - began_us_) / kMs, " ms without faults");
  }
  return all;
}

bool LoadChecks::HasSpaceReturned(uint64_t now_us, const std::vector<SimulatedNode*>& members) {
  bool all = true;
  for (SimulatedNode* node : members) {
    const uint64_t bytes = node->disk()->UsedBytes();
    const uint64_t bound = 3 * node->store().bytes() + kUnreclaimedBytes;
    if (bytes <= bound) continue;
    all = false;
    if (now_us <= deadline_us_) continue;
    invariants_->Violate("deleted data is kept: the files of node ", node->id(), " take ", bytes,
                         " bytes for a state of ", node->store().bytes(), ", more than ", bound);
  }
  return all;
}

}  // namespace raft::sim
