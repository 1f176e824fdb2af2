#include "raft-wasm/node/member.h"

#include <algorithm>
#include <span>
#include <utility>
#include <vector>

#include "raft-core/encoding.h"
#include "raft-core/text.h"

namespace raftd {
namespace {

using raft::Cat;
using raft::LogLevel;
using raft::NodeId;
using raft::Status;
using raft::StatusCode;

// Entries proposed together travel together.
constexpr size_t kMaxBatchBytes = 4 << 20;
// What this node has proposed and not seen take effect. The rest waits here: it would only make the
// group slower, or be dropped by the connection to the leader.
constexpr size_t kMaxProposed = 100'000;
// What a leader holds for all nodes while a majority cannot store it, for lack of space say.
constexpr uint64_t kMaxUncommittedBytes = 256 << 20;
// The log that a leader keeps for a follower, however small --snapshot-bytes is.
constexpr uint64_t kCatchUpBytes = 256 << 20;
// Between two requests for the same thing.
constexpr uint64_t kAskAgainTicks = 10;
// Begins the first word of a node's description. Further words are for later versions.
constexpr std::string_view kMaxMemory = "max-memory=";

// A buffer's share of --max-memory, between 1 MiB and `most` bytes.
uint64_t ShareOfMemory(const Options& options, uint64_t fraction, uint64_t most) {
  if (options.max_memory == 0) return most;
  return std::clamp<uint64_t>(options.max_memory / fraction, 1 << 20, most);
}

raft::ReplicaOptions ReplicaOptionsFrom(const Options& options) {
  raft::ReplicaOptions replica;
  replica.identity = {ClusterNumber(options.cluster), options.id};
  replica.config.election_ticks = static_cast<int>(options.election_ticks);
  replica.config.pre_vote = options.pre_vote;
  replica.config.check_quorum = options.check_quorum;
  // What a follower has not acknowledged takes memory on the leader.
  replica.config.max_inflight_bytes = ShareOfMemory(options, 32, 16 << 20);
  replica.log.memory_bytes = ShareOfMemory(options, 16, 32 << 20);
  replica.catch_up_bytes =
      std::max(kCatchUpBytes, 3 * std::min(options.snapshot_bytes, ~uint64_t{0} / 3));
  replica.slow_writers = true;
  replica.config.adaptive_flow_control = true;
  replica.snapshot_bytes = options.snapshot_bytes;
  for (const auto& [id, endpoint] : options.peers) replica.first_members.voters.push_back(id);
  return replica;
}

}  // namespace

Member::Member(const Options& options, raft::Env* env, Descriptor listener, uint64_t incarnation,
               MemberClient* client, raft::RandomSource* random, raft::Logger* logger,
               Events* events)
    : options_(options),
      incarnation_(incarnation),
      client_(client),
      logger_(logger),
      events_(events),
      reporter_(logger, events),
      env_(env, this),
      transport_({.cluster = options.cluster,
                  .self = options.id,
                  .incarnation = incarnation,
                  .secret = options.peer_secret,
                  .description = Cat(kMaxMemory, options.max_memory)},
                 std::move(listener), this, random, logger),
      thrift_(&transport_),
      patience_ticks_(std::max<uint64_t>(options.request_timeout_ms / options.tick_ms, 1)),
      max_proposed_bytes_(ShareOfMemory(options, 32, 32 << 20)),
      max_uncommitted_bytes_(ShareOfMemory(options, 8, kMaxUncommittedBytes)),
      forwarding_(options.election_ticks) {}

Status Member::Open(const Options& options, raft::Env* env, Descriptor listener,
                    uint64_t incarnation, MemberClient* client, raft::RandomSource* random,
                    raft::Logger* logger, Events* events, std::unique_ptr<Member>* member) {
  std::unique_ptr<Member> opened(
      new Member(options, env, std::move(listener), incarnation, client, random, logger, events));
  const Status status =
      raft::Replica::Open(&opened->env_, options.data, ReplicaOptionsFrom(options), opened.get(),
                          random, &opened->reporter_, &opened->replica_);
  if (!status.ok()) return status;
  opened->Begin();
  *member = std::move(opened);
  return status;
}

MemberAddress Member::OwnAddress() const {
  MemberAddress own{options_.id, options_.own_address(), {}, {}};
  own.client = {options_.AdvertisedHost(options_.client_bind), options_.client_port};
  if (options_.http_port != 0) {
    own.http = {options_.AdvertisedHost(options_.http_bind), options_.http_port};
  }
  return own;
}

void Member::Begin() {
  // Others have to know where this node and its ports are; it may have moved.
  raft::MembershipChange change;
  change.steps = {{raft::MembershipChangeType::kUpdate, options_.id}};
  change.context = raft::Bytes(OwnAddress().ToLine());
  // Until it has applied an entry of the leader's term, its table may be old, and it would not see
  // a change take effect either.
  const auto is_current = [this] {
    return leader() != raft::kNoNode && replica_->applied().term == replica_->node()->term();
  };
  const Wish known = {[this, is_current] {
                        const MemberAddress* const found = addresses_.Find(options_.id);
                        return is_current() && found != nullptr && *found == OwnAddress();
                      },
                      [this, is_current, change] {
                        if (is_current() && membership().Members().Contains(options_.id)) {
                          static_cast<void>(replica_->ProposeMembershipChange(change));
                        }
                      }};
  wishes_.push_back({0, known, ~uint64_t{0}, 0});
  // Who was removed does not ask again. Files of a new node may be what was left of another's, and
  // tell of a cluster that it does not belong to yet.
  const bool votes = membership().voters.Members().Contains(options_.id);
  if (options_.join.empty() || votes || addresses_.removed().Contains(options_.id)) return;
  transport_.SetAddresses(raft::kNoNode, {options_.join});
  const Wish admitted = {[this] {
                           const auto& members = membership();
                           return members.voters.Members().Contains(options_.id) ||
                                  addresses_.removed().Contains(options_.id) ||
                                  (options_.learner && members.learners.Contains(options_.id));
                         },
                         [this] { transport_.SendJoin(leader(), OwnAddress().ToLine()); }};
  wishes_.push_back({0, admitted, ~uint64_t{0}, 0});
}

void Member::Write(RequestId request, std::string_view data) {
  PendingWrite& write = writes_.emplace_back();
  write.id = request;
  write.data = raft::Bytes(data);
  write.deadline_ticks = now_ticks_ + patience_ticks_;
}

void Member::Read(RequestId request) { reads_.push_back({request, now_ticks_ + patience_ticks_}); }

void Member::Want(RequestId request, Wish wish) {
  wishes_.push_back({request, std::move(wish), now_ticks_ + patience_ticks_, 0});
}

Status Member::Change(RequestId request, const raft::MembershipChange& change) {
  const raft::MembershipResult wanted = raft::ApplyChange(membership(), change);
  if (!wanted.status.ok()) return wanted.status;
  for (const raft::SingleChange& step : change.steps) {
    if (addresses_.removed().Contains(step.node)) {
      return Status(StatusCode::kInvalidMembershipChange,
                    Cat("node ", step.node.value(),
                        " was removed; start it with an empty directory under a new id"));
    }
  }
  // Other changes may come first, so it is the steps that count.
  Want(request, {[this, change] {
                   const raft::Membership& now = membership();
                   if (now.voters.IsJoint()) return false;
                   return std::all_of(change.steps.begin(), change.steps.end(),
                                      [&](const raft::SingleChange& step) {
                                        const bool voter = now.voters.incoming.Contains(step.node);
                                        const bool member =
                                            voter || now.learners.Contains(step.node);
                                        if (step.type == raft::MembershipChangeType::kAddVoter)
                                          return voter;
                                        // It may have got a vote since, which a second request
                                        // would take from it.
                                        if (step.type == raft::MembershipChangeType::kAddLearner)
                                          return member;
                                        return !member;
                                      });
                 },
                 [this, change] { Propose(change); }});
  return Status::Ok();
}

void Member::WriteAsLeader(std::string_view data) {
  if (!IsLeader() || replica_->node()->HasPendingMembershipChange()) return;
  static_cast<void>(replica_->node()->Propose(raft::Bytes(data)));
}

void Member::Tick(uint64_t ticks) {
  // While this node did nothing, for a slow sync say, it could hear nobody: answers and heartbeats
  // may have arrived meanwhile. So a pause counts only in part, and alone neither deposes a leader
  // nor fails a request. No read depends on the time.
  const uint64_t counted = std::min(ticks, options_.election_ticks);
  const uint64_t raft_ticks = std::min(ticks, (options_.election_ticks + 2) / 3);
  for (uint64_t i = 0; i < raft_ticks; ++i) replica_->Tick();
  now_ticks_ += counted;
  forwarding_.Tick();
  transport_.Tick();
  thrift_.Tick(*replica_->node());
  backups_.Tick();
  Expire();
}

void Member::Expire() {
  while (!writes_.empty() && writes_.front().deadline_ticks <= now_ticks_) {
    const PendingWrite write = TakeFirstWrite();
    client_->Fail(write.id, write.attempts > 0 ? Failure::kUnknown : Failure::kNotDone);
  }
  while (!reads_.empty() && reads_.front().deadline_ticks <= now_ticks_) {
    const RequestId id = reads_.front().id;
    reads_.pop_front();
    client_->Fail(id, Failure::kNotDone);
  }
  for (auto wish = wishes_.begin(); wish != wishes_.end();) {
    const auto each = wish++;
    if (each->wish.is_under_way && each->wish.is_under_way()) {
      each->deadline_ticks = now_ticks_ + patience_ticks_;
    }
    if (each->deadline_ticks > now_ticks_) continue;
    const RequestId id = each->id;
    wishes_.erase(each);
    client_->Fail(id, Failure::kUnknown);
  }
}

Status Member::Work() {
  if (!failure_.ok()) return failure_;
  for (const NodeId node : transport_.TakeUnreachable()) {
    replica_->ReportUnreachable(node);
    leader_unreachable_ |= node == leader();
  }
  ProposeWrites();
  AskForReads();
  AskForWishes();
  Status status = replica_->Work();
  const auto now = std::chrono::steady_clock::now();
  thrift_.Follow(*replica_->node(), now);
  if (last_effect_proposed_at_.has_value()) {
    gathering_.Committed(now - *std::exchange(last_effect_proposed_at_, std::nullopt));
  }
  if (status.ok()) status = failure_;
  if (std::exchange(addresses_changed_, false)) UpdatePeers();
  transport_.Flush();
  TellOfProgress();
  return status;
}

std::optional<std::chrono::steady_clock::time_point> Member::next_work() const {
  const auto patience = thrift_.patience_ends();
  const auto gathered = gathers_ ? gathering_.ends() : std::nullopt;
  if (!patience.has_value() || !gathered.has_value()) return patience ? patience : gathered;
  return std::min(*patience, *gathered);
}

bool Member::HasRoomForWrites() const {
  return proposed_ < kMaxProposed && proposed_bytes_ < max_proposed_bytes_ &&
         (IsLeader() || proposed_bytes_ < forwarding_.limit()) &&
         replica_->node()->uncommitted_bytes() < max_uncommitted_bytes_;
}

Member::PendingWrite Member::TakeFirstWrite() {
  PendingWrite write = std::move(writes_.front());
  writes_.pop_front();
  if (proposed_ > 0) {
    --proposed_;
    proposed_bytes_ -= write.data.size();
  }
  return write;
}

void Member::FindLostWrites() {
  const bool unreachable = std::exchange(leader_unreachable_, false);
  if (proposed_ == 0) return;
  // It was proposed before the others.
  const PendingWrite& first = writes_.front();
  bool lost = first.proposed_term < replica_->node()->term();
  // What a leader has taken is in its log. Others cannot know; but as long as their writes take
  // effect, the group is only slow, and is not given more and more to do.
  if (!lost && !IsLeader()) {
    // A write that is larger than the window may still be on its way over a slow link.
    const uint64_t windows = std::max<uint64_t>(first.data.size() / forwarding_.limit(), 1);
    const uint64_t wait_ticks = (options_.election_ticks * windows) << std::min(first.attempts, 3);
    uint64_t since_ticks = std::max(first.proposed_ticks, last_effect_ticks_);
    // The news that it is committed may be queued behind a large message. Such messages may never
    // stop coming, so the second half of the request timeout is kept for retries.
    if (now_ticks_ + patience_ticks_ / 2 < first.deadline_ticks) {
      since_ticks = std::max(since_ticks, receiving_ticks_);
    }
    lost = unreachable || now_ticks_ - since_ticks >= wait_ticks;
  }
  if (!lost) return;
  proposed_ = 0;
  proposed_bytes_ = 0;
}

void Member::ProposeWrites() {
  has_more_writes_ = false;
  gathers_ = false;
  if (writes_.empty() || leader() == raft::kNoNode) return;
  // Those of an earlier term may be in the new leader's log. Until that is known nothing may
  // overtake them: the state takes the writes of a node only in their order.
  const raft::Term term = replica_->node()->term();
  if (proposed_ > 0 && writes_.front().proposed_term < term && replica_->applied().term < term) {
    return;
  }
  FindLostWrites();
  const auto now = std::chrono::steady_clock::now();
  const size_t waiting = writes_.size() - proposed_;
  if (waiting == 0) return;
  gathers_ = IsLeader() && gathering_.Waits(waiting, proposed_, now);
  if (gathers_) return;
  while (proposed_ < writes_.size()) {
    if (!HasRoomForWrites()) {
      has_more_writes_ = true;
      return;
    }
    std::vector<raft::Bytes> batch;
    size_t bytes = 0;
    const size_t end = std::min(writes_.size(), kMaxProposed);
    const uint64_t max_bytes =
        IsLeader() ? kMaxBatchBytes
                   : std::min<uint64_t>(kMaxBatchBytes, forwarding_.message_limit());
    for (size_t i = proposed_; i < end && bytes < max_bytes; ++i) {
      batch.push_back(writes_[i].data);
      bytes += writes_[i].data.size();
    }
    const Status status = replica_->ProposeBatch(batch);
    if (status.code() == StatusCode::kNoSpace) RefuseWrites();
    // There will be a leader that takes them.
    if (!status.ok()) return;
    for (size_t i = 0; i < batch.size(); ++i) {
      PendingWrite& write = writes_[proposed_++];
      ++write.attempts;
      write.proposed_ticks = now_ticks_;
      write.flight_bytes = proposed_bytes_ + bytes;
      write.proposed_at = now;
      write.proposed_term = term;
    }
    proposed_bytes_ += bytes;
  }
}

void Member::RefuseWrites() {
  // The others wait until there is space or their time is over.
  while (!writes_.empty() && writes_.back().attempts == 0) {
    const RequestId id = writes_.back().id;
    writes_.pop_back();
    client_->Fail(id, Failure::kDiskFull);
  }
}

void Member::AskForReads() {
  if (reads_.empty() || leader() == raft::kNoNode) return;
  const bool asked = reads_.back().id <= asked_read_ && asked_leader_ == leader() &&
                     now_ticks_ - asked_ticks_ < kAskAgainTicks;
  if (asked) return;
  asked_read_ = reads_.back().id;
  asked_leader_ = leader();
  asked_ticks_ = now_ticks_;
  std::string context;
  raft::AppendUnsigned(incarnation_, 8, &context);
  raft::AppendUnsigned(asked_read_, 8, &context);
  replica_->ReadIndex(raft::Bytes(context));
}

void Member::AskForWishes() {
  for (auto wish = wishes_.begin(); wish != wishes_.end();) {
    const auto each = wish++;
    if (each->wish.is_fulfilled()) {
      const RequestId id = each->id;
      wishes_.erase(each);
      if (id != 0) client_->Ready(id);
    } else if (now_ticks_ >= each->ask_again_ticks) {
      each->ask_again_ticks = now_ticks_ + kAskAgainTicks;
      each->wish.ask();
    }
  }
}

void Member::Apply(const raft::Entry& entry) {
  if (!failure_.ok()) return;
  RequestId request = 0;
  failure_ = client_->Apply(entry.index, entry.data.view(), &request);
  if (request != 0) last_effect_ticks_ = now_ticks_;
  while (!writes_.empty() && writes_.front().id <= request) {
    const PendingWrite write = TakeFirstWrite();
    last_effect_proposed_at_ = write.proposed_at;
    // After a retry it is unknown which attempt has taken effect.
    if (write.id == request && write.attempts == 1 && !IsLeader()) {
      forwarding_.Acknowledged(write.flight_bytes, now_ticks_ - write.proposed_ticks);
    }
    // It was lost on its way to the leader, while this one was not.
    if (write.id < request) {
      client_->Fail(write.id, write.may_be_in_snapshot ? Failure::kUnknown : Failure::kNotDone);
    }
  }
}

void Member::ApplyMembershipChange(const raft::MembershipChange& change,
                                   const raft::ConfState& membership) {
  const bool was_known = addresses_.Find(options_.id) != nullptr;
  addresses_.Apply(change, membership);
  client_->KeepAddresses(addresses_.Encode());
  addresses_changed_ = true;
  if (was_known && !membership.Contains(options_.id)) {
    logger_->Log(LogLevel::kWarning,
                 "this node was removed from the cluster; it can be switched off");
  }
}

void Member::Read(const raft::Bytes& context) {
  if (!failure_.ok()) return;
  raft::Decoder decoder(context.view());
  if (decoder.Unsigned(8) != incarnation_) return;
  const RequestId last = decoder.Unsigned(8);
  while (!reads_.empty() && reads_.front().id <= last) {
    const RequestId id = reads_.front().id;
    reads_.pop_front();
    client_->Ready(id);
  }
}

Status Member::Save(raft::SnapshotWriter* writer) {
  // The state lacks the entry that it failed at, and a snapshot would say that it is there.
  return failure_.ok() ? client_->Save(writer) : failure_;
}

std::unique_ptr<raft::StateSaver> Member::BeginSave(raft::SnapshotWriter* writer) {
  return failure_.ok() ? client_->BeginSave(writer) : nullptr;
}

Status Member::Restore(raft::SnapshotReader* reader) {
  std::string addresses;
  const Status status = client_->Restore(reader, &addresses);
  for (PendingWrite& write : writes_) write.may_be_in_snapshot = write.attempts > 0;
  addresses_.Decode(addresses);
  addresses_changed_ = true;
  return status;
}

void Member::Send(const raft::Message& message) {
  thrift_.Send(*replica_->node(), message);
  if (IsWatched()) TellOf(message);
  if (Recorder* const recorder = GetRecorder()) recorder->Sent(message);
}

void Member::TellOf(const raft::Message& message) {
  using raft::MessageType;
  std::string_view type;
  std::string more;
  switch (message.type) {
    case MessageType::kVote:
    case MessageType::kVoteResp:
    case MessageType::kPreVote:
    case MessageType::kPreVoteResp:
      type = "vote";
      more = Cat(",\"rejected\":", message.reject);
      break;
    case MessageType::kApp:
      // Many are only to say what is committed.
      if (message.entries.empty()) return;
      type = "append";
      more = Cat(",\"entries\":", message.entries.size(), ",\"index\":", message.index.Next());
      break;
    case MessageType::kSnap:
      type = "snapshot";
      more = Cat(",\"index\":", message.snapshot->index, ",\"offset\":", message.offset);
      break;
    default:
      return;
  }
  events_->Publish(type, Cat("{\"message\":\"", raft::MessageTypeName(message.type),
                             "\",\"from\":", message.from.value(), ",\"to\":", message.to.value(),
                             ",\"term\":", message.term, more, "}"));
}

void Member::TellOfProgress() {
  const raft::Index committed = replica_->node()->committed_index();
  if (std::exchange(told_committed_, committed) != committed && IsWatched()) {
    events_->Publish("commit", Cat("{\"index\":", committed, "}"));
  }
  const raft::Index snapshot = replica_->snapshot_index();
  if (std::exchange(told_snapshot_, snapshot) != snapshot && IsWatched()) {
    events_->Publish("snapshot", Cat("{\"index\":", snapshot, "}"));
  }
}

void Member::AfterSync(std::chrono::nanoseconds duration) {
  syncs_.Add(duration);
  thrift_.Synced(duration);
  if (!IsWatched()) return;
  const auto us = std::chrono::duration_cast<std::chrono::microseconds>(duration).count();
  events_->Publish("sync", Cat("{\"us\":", us, "}"));
}

void Member::TakeMessage(const raft::Message& message) {
  if (IsWatched()) TellOf(message);
  if (Recorder* const recorder = GetRecorder()) recorder->Arrived(message);
  if (message.type == raft::MessageType::kProp || message.type == raft::MessageType::kReadIndex) {
    thrift_.Hear(message.from);
  }
  // Whoever passes on what clients ask for tries again. That takes long, so it is the last resort:
  // each node limits what it proposes.
  if (message.type == raft::MessageType::kProp &&
      replica_->node()->uncommitted_bytes() + replica_->held_bytes() >= kMaxUncommittedBytes) {
    return;
  }
  const Status status = replica_->Receive(message);
  if (status.code() == StatusCode::kCorruption) failure_ = status;
  if (!status.ok()) {
    logger_->Log(LogLevel::kDebug, "a message from node ", message.from.value(),
                 " was refused: ", status.message());
  }
}

void Member::TakeIncomplete(const raft::Message& header) {
  replica_->node()->ReportReceiving(header);
  if (header.from == leader()) receiving_ticks_ = now_ticks_;
}

void Member::TakeJoin(NodeId sender, std::string_view record) {
  MemberAddress address;
  if (!ParseMemberAddress(record, &address).ok()) return;
  if (!IsLeader()) {
    // Only the leader knows for sure who is a member, and adding a voter would take its vote.
    if (address.id == sender && leader() != raft::kNoNode) transport_.SendJoin(leader(), record);
    return;
  }
  const NodeId node = address.id;
  const raft::Membership& members = membership();
  if (members.voters.Members().Contains(node)) return;
  if (addresses_.removed().Contains(node)) {
    logger_->Log(LogLevel::kWarning, "node ", node.value(),
                 " asks to join, but was removed; it needs a new id and an empty directory");
    return;
  }
  raft::MembershipChange change;
  if (!members.learners.Contains(node)) {
    logger_->Log(LogLevel::kInfo, "node ", node.value(), " at ", address.peer.ToString(),
                 " asks to join");
    change.steps = {{raft::MembershipChangeType::kAddLearner, node}};
    change.context = raft::Bytes(record);
  } else {
    // It keeps up if it has all that the log held when it asked last, a moment ago. Under load
    // something always lacks.
    const raft::Node& raft = *replica_->node();
    const JoinRequest last =
        std::exchange(joining_[node], JoinRequest{now_ticks_, raft.last_index()});
    const auto progress = raft.progress().find(node);
    const bool keeps_up =
        last.log_end > raft::Index() && now_ticks_ - last.ticks <= 2 * kAskAgainTicks &&
        progress != raft.progress().end() && progress->second.match() >= last.log_end;
    if (!keeps_up) return;
    change.steps = {{raft::MembershipChangeType::kAddVoter, node}};
  }
  Propose(change);
}

void Member::Propose(raft::MembershipChange change) {
  // A node that joins has no --peers. If it came to lead, it could never reach a first member that
  // has not announced its address. Only the leader is sure that it replaces no newer one.
  std::string context(change.context.view());
  for (const auto& [id, peer] : options_.peers) {
    const bool is_unknown = membership().Members().Contains(id) && addresses_.Find(id) == nullptr;
    if (!IsLeader() || !is_unknown) continue;
    context += Cat(context.empty() ? "" : "\n", MemberAddress{id, peer, {}, {}}.ToLine());
  }
  change.context = raft::Bytes(context);
  static_cast<void>(replica_->ProposeMembershipChange(change));
}

void Member::UpdatePeers() {
  const raft::NodeSet members = membership().Members();
  // Whoever admitted this node is a member too.
  if (members.Contains(options_.id) || addresses_.removed().Contains(options_.id)) {
    transport_.SetAddresses(raft::kNoNode, {});
  }
  for (const NodeId id : addresses_.removed()) transport_.SetAddresses(id, {});
  for (const NodeId id : members) {
    if (id == options_.id) continue;
    std::vector<Endpoint> endpoints;
    const MemberAddress* const known = addresses_.Find(id);
    if (known != nullptr && !known->peer.empty()) endpoints.push_back(known->peer);
    // Nodes of a new cluster have not said yet where they are; of an old one all may have moved.
    const auto first = options_.peers.find(id);
    if (first != options_.peers.end() && (endpoints.empty() || endpoints[0] != first->second)) {
      endpoints.push_back(first->second);
    }
    transport_.SetAddresses(id, std::move(endpoints));
  }
}

std::optional<uint64_t> Member::MaxMemoryOf(NodeId node) const {
  if (node == options_.id) return options_.max_memory;
  const std::string_view description = transport_.Description(node);
  const std::string_view word = description.substr(0, description.find(' '));
  uint64_t bytes = 0;
  const bool tells = word.starts_with(kMaxMemory) &&
                     ParseNumber(word.substr(kMaxMemory.size()), ~uint64_t{0}, &bytes);
  return tells ? std::optional(bytes) : std::nullopt;
}

bool Member::IsAlone() const {
  return membership().voters.Members().ids() == std::vector<NodeId>{options_.id};
}

Facts Member::GetFacts() const {
  const raft::Node& raft = *replica_->node();
  Facts facts;
  facts.cluster = options_.cluster;
  facts.id = options_.id;
  facts.role = raft.role();
  facts.leader = raft.leader();
  facts.term = raft.term();
  facts.committed = raft.committed_index();
  facts.applied = replica_->applied().index;
  facts.last_index = raft.last_index();
  facts.snapshot = replica_->snapshot_index();
  facts.disk_full = replica_->disk_full();
  facts.syncs = syncs_;
  const raft::NodeSet voters = membership().voters.Members();
  for (const NodeId id : membership().Members()) {
    MemberFacts& member = facts.members.emplace_back();
    member.address.id = id;
    if (const MemberAddress* const known = addresses_.Find(id)) member.address = *known;
    member.votes = voters.Contains(id);
    member.connected = id == options_.id || transport_.IsConnected(id);
    const auto progress = raft.progress().find(id);
    if (IsLeader() && progress != raft.progress().end()) member.match = progress->second.match();
  }
  return facts;
}

void Member::HandOver() {
  const raft::Node& raft = *replica_->node();
  if (!IsLeader() || raft.transferee() != raft::kNoNode) return;
  NodeId successor;
  raft::Index match;
  for (const auto& [id, progress] : raft.progress()) {
    if (id == options_.id || progress.learner() || !transport_.IsConnected(id)) continue;
    if (successor != raft::kNoNode && progress.match() <= match) continue;
    successor = id;
    match = progress.match();
  }
  if (successor != raft::kNoNode) replica_->node()->TransferLeadership(successor);
}

}  // namespace raftd
