#include "raft-storage/replica.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "raft-core/check.h"
#include "raft-core/planted_bug.h"

namespace raft {
namespace {

// Before a snapshot is tried again that the disk had no room for: writing what will not fit costs
// as much as writing what does.
constexpr int kSnapshotPauseTicks = 100;

// How long nothing was written when the log gets a mark. While entries keep coming it needs none,
// as the next ones say as much.
constexpr int kQuietTicks = 3;

// In election timeouts: how long a proposal is held back at most, and how long a state has to stay
// small before its space is given back, as one that fills again would need it again.
constexpr uint64_t kHoldTimeouts = 2;
constexpr int kShrunkTimeouts = 2;
// How long a leader then waits for its followers.
constexpr uint64_t kFollowerTimeouts = 10;

// Sizes beyond this are as good as unlimited, and a few of them can be added.
constexpr uint64_t kMostBytes = uint64_t{1} << 56;

// What a kStorageAppend message says of the hard state.
std::optional<HardState> HardStateOf(const Message& write) {
  if (write.term == Term()) return std::nullopt;
  return HardState{write.term, write.vote, write.commit};
}

Status Validate(const Config& config, const ReplicaOptions& options) {
  if (options.snapshot_piece_bytes == 0) {
    return Status(StatusCode::kInvalidConfig, "snapshot_piece_bytes must be greater than 0");
  }
  if (options.snapshot_tick_bytes == 0) {
    return Status(StatusCode::kInvalidConfig, "snapshot_tick_bytes must be greater than 0");
  }
  const Status members = FromConfState(options.first_members).status;
  return members.ok() ? config.Validate() : Status(StatusCode::kInvalidConfig, members.message());
}

// Whether the log stays as it is.
bool LeavesLog(const Message& write) { return write.entries.empty() && write.snapshot == nullptr; }

}  // namespace

Replica::Replica(const ReplicaOptions& options, Application* application, RandomSource* random)
    : catch_up_bytes_(std::min(
          options.catch_up_bytes.value_or(16 * std::min(options.snapshot_bytes, kMostBytes)),
          kMostBytes)),
      snapshot_piece_bytes_(std::min<size_t>(options.snapshot_piece_bytes, 1 << 30)),
      application_(application),
      schedule_(options.identity.node, options.snapshot_bytes, random),
      pace_(static_cast<int64_t>(std::min<uint64_t>(options.snapshot_tick_bytes, kMostBytes))) {}

Status Replica::Open(Env* env, const std::string& directory, const ReplicaOptions& options,
                     Application* application, RandomSource* random, Logger* logger,
                     std::unique_ptr<Replica>* replica) {
  Config config = options.config;
  config.id = options.identity.node;
  // So that a full disk holds up nothing but what needs it.
  config.async_storage_writes = true;
  // Before the files are created, which would belong to these options for ever.
  Status status = Validate(config, options);
  if (!status.ok()) return status;
  std::unique_ptr<Replica> opened(new Replica(options, application, random));
  status = DurableStorage::Open(env, directory, options.identity, options.log, &opened->storage_);
  if (!status.ok()) return status;
  DurableStorage* const storage = opened->storage_.get();
  if (storage->snapshot().index == Index() && !options.first_members.voters.empty()) {
    // It may have voted before it was told of them.
    const HardState before = storage->Initial().hard_state;
    status = storage->Save(
        HardState{std::max(before.term, Term(1)), before.vote, Index(1)}, {},
        std::make_shared<Snapshot>(Snapshot{Index(1), Term(1), options.first_members, Bytes()}));
  }
  if (status.ok() && storage->snapshot().index > Index()) status = opened->Restore();
  if (!status.ok()) return status;

  config.applied = opened->applied_.index;
  opened->node_ = std::make_unique<Node>(config, storage, random, logger);
  opened->receiver_.emplace(storage);
  opened->catch_up_.emplace(opened->node_.get(), storage, &opened->senders_, options.slow_writers);
  *replica = std::move(opened);
  return status;
}

Status Replica::Restore() {
  DropSnapshot();
  std::unique_ptr<SnapshotReader> reader;
  Status status = storage_->OpenSnapshot(&reader);
  if (status.ok()) status = application_->Restore(reader.get());
  if (!status.ok()) return status;
  applied_ = reader->info().position;
  membership_ = reader->info().membership;
  schedule_.Restored(reader->info(), reader->offset(), /*is_received=*/node_ != nullptr);
  schedule_.Measured(application_->StateBytes());
  snapshot_due_ = false;
  return status;
}

void Replica::Tick() {
  ++now_ticks_;
  if (snapshot_pause_ticks_ > 0) --snapshot_pause_ticks_;
  if (quiet_ticks_ < kQuietTicks) ++quiet_ticks_;
  node_->Tick();
  pace_.Tick();
  retry_due_ = true;
  if (disk_full_) HandOver();
  TickSenders();
  catch_up_->Tick(CatchUpBound());
  // Not at the start, which an unreadable spare must neither delay nor prevent.
  if (now_ticks_ == static_cast<uint64_t>(node_->config().election_ticks)) {
    schedule_.FoundOlder(storage_->OlderSnapshotBytes());
  }
  schedule_.Tick(storage_->LogBytesAfter(Index()));
}

void Replica::TickSenders() {
  const ProgressMap& members = node_->progress();
  const int election_ticks = node_->config().election_ticks;
  for (auto stream = senders_.begin(); stream != senders_.end();) {
    const NodeId follower = stream->first;
    SnapshotSender& sender = stream->second;
    const auto progress = members.find(follower);
    const bool wanted = node_->role() == Role::kLeader && progress != members.end() &&
                        progress->second.pending_snapshot() == sender.index();
    // To begin again may mean to begin with a newer snapshot, and to lose all that has arrived.
    const bool is_worth_waiting =
        sender.arrived() > 0 && sender.index().Next() >= storage_->FirstIndex();
    const int timeouts = sender.Tick() / election_ticks;
    if (wanted && !sender.has_failed() && timeouts < (is_worth_waiting ? kCatchUpTimeouts : 1)) {
      ++stream;
      continue;
    }
    stream = senders_.erase(stream);
    // The leader begins again when it hears from the follower.
    if (wanted) node_->ReportSnapshot(follower, false);
  }
}

uint64_t Replica::CatchUpBound() const {
  if (catch_up_bytes_ == 0 || HasBug(Bug::kLogNotKept)) return 0;
  // The latest snapshot may be followed by one and a half times its size when it is sent, and by
  // twice its size when it has arrived.
  return std::max(catch_up_bytes_, 3 * schedule_.size());
}

void Replica::HandOver() {
  const Node& node = *node_;
  // If others have not committed what waits for space here, they have none either.
  const bool others_have_space = node.committed_index() > node.durable_index();
  if (node.role() != Role::kLeader || node.transferee() != kNoNode || !others_have_space) return;
  NodeId successor;
  Index match;
  for (const auto& [id, progress] : node.progress()) {
    if (id == node.id() || progress.learner() || !progress.recently_active()) continue;
    if (progress.match() <= match) continue;
    successor = id;
    match = progress.match();
  }
  if (successor != kNoNode) node_->TransferLeadership(successor);
}

Status Replica::Receive(const Message& message) {
  if (message.type == MessageType::kSnap) {
    pieces_.push_back(message);
    return Status::Ok();
  }
  if (message.type == MessageType::kSnapResp) {
    const auto stream = senders_.find(message.from);
    if (stream != senders_.end()) stream->second.Take(message);
    return Status::Ok();
  }
  // Others pass on what their clients ask for. It would pile up in memory.
  if (message.type == MessageType::kProp && disk_full_) {
    return Status(StatusCode::kProposalDropped);
  }
  if (message.type == MessageType::kProp && HoldsProposals()) {
    std::vector<Bytes> batch;
    for (const Entry& entry : message.entries) {
      if (entry.type == EntryType::kNormal) batch.push_back(entry.data);
    }
    const bool is_data = !batch.empty() && batch.size() == message.entries.size();
    if (is_data) return Hold(message.from, std::move(batch));
  }
  return node_->Step(message);
}

Status Replica::Propose(Bytes data) { return ProposeBatch({&data, 1}); }

Status Replica::ProposeBatch(std::span<const Bytes> batch) {
  if (disk_full_) return Status(StatusCode::kNoSpace);
  if (HoldsProposals()) return Hold(node_->id(), {batch.begin(), batch.end()});
  return node_->ProposeBatch(batch);
}

Status Replica::Hold(NodeId proposer, std::vector<Bytes> batch) {
  RAFT_CHECK(!batch.empty());
  // Those of an earlier term are lost, and this one is not to be lost with them.
  if (held_term_ != node_->term()) held_ = {};
  held_term_ = node_->term();
  if (node_->role() != Role::kLeader) return node_->ProposeBatch(batch);
  const uint64_t limit = node_->config().max_uncommitted_bytes;
  const uint64_t taken = node_->uncommitted_bytes() + held_.bytes();
  const bool is_full = limit != 0 && taken > 0 && taken + SizeOf(batch) > limit;
  if (is_full || node_->transferee() != kNoNode) return Status(StatusCode::kProposalDropped);
  held_.Add(proposer, std::move(batch), now_ticks_);
  return Status::Ok();
}

void Replica::ReleaseProposals(bool all) {
  if (held_.empty()) return;
  if (node_->role() != Role::kLeader || held_term_ != node_->term()) held_ = {};
  // If the transfer fails, they are still to be appended.
  if (node_->transferee() != kNoNode) return;
  const uint64_t longest = kHoldTimeouts * static_cast<uint64_t>(node_->config().election_ticks);
  while (true) {
    const bool is_free = all || catch_up_->HasCredit() || held_.bytes() > CatchUpBound() / 4;
    const std::optional<std::vector<Bytes>> batch =
        held_.Take(is_free ? now_ticks_ : now_ticks_ - std::min(longest, now_ticks_));
    if (!batch.has_value()) return;
    catch_up_->Spend(SizeOf(*batch));
    static_cast<void>(node_->ProposeBatch(*batch));
  }
}

void Replica::ReportUnreachable(NodeId node) {
  node_->ReportUnreachable(node);
  catch_up_->ReportUnreachable(node);
}

Status Replica::ProposeMembershipChange(const MembershipChange& change) {
  // It must not overtake them.
  ReleaseProposals(/*all=*/true);
  return disk_full_ ? Status(StatusCode::kNoSpace) : node_->ProposeMembershipChange(change);
}

Status Replica::Work() {
  if (const Status status = ReceivePieces(); !status.ok()) return status;
  catch_up_->Follow();
  ReleaseProposals(/*all=*/false);
  if (const Status status = storage_->KeepLogAfter(catch_up_->KeptAfter()); !status.ok()) {
    return status;
  }
  if (const Status status = Reclaim(); !status.ok()) return status;
  const bool idle = !node_->HasReady();
  do {
    while (node_->HasReady()) {
      Distribute(node_->TakeReady());
      // The node may need entries that cannot be read.
      if (!storage_->failure().ok()) return storage_->failure();
    }
    if (const Status status = Write(); !status.ok()) return status;
    Apply();
  } while (node_->HasReady());
  // Or a restart would ask those for votes who were removed.
  if (membership_changed_ && !disk_full_) {
    const Status status = storage_->NoteDurably();
    membership_changed_ = status.code() == StatusCode::kNoSpace;
    if (!status.ok() && !membership_changed_) return status;
  }
  SendPieces();
  AnswerReads();
  // One that was sent in part must not change, so there is never a second one of the same entry.
  const bool has_news = applied_.index > storage_->snapshot().index;
  if (HasWork()) return ContinueSnapshot();
  const bool begins =
      (snapshot_due_ || schedule_.HasLogGrown()) && has_news && snapshot_pause_ticks_ == 0;
  if (begins && saver_ == nullptr) return BeginSnapshot();
  if (!idle || quiet_ticks_ < kQuietTicks) return Status::Ok();
  const Status status = storage_->Note();
  return status.code() == StatusCode::kNoSpace ? Status::Ok() : status;
}

Status Replica::ReceivePieces() {
  for (const Message& piece : std::exchange(pieces_, {})) {
    if (node_->WouldRestore(piece)) {
      Message answer;
      bool complete = false;
      const Status status = receiver_->Take(piece, &answer, &complete);
      // The leader tries again after a while.
      if (status.code() == StatusCode::kNoSpace) continue;
      if (!status.ok()) return status;
      if (!complete) {
        application_->Send(answer);
        continue;
      }
    }
    // Raft answers, also if the message makes no sense.
    static_cast<void>(node_->Step(piece));
  }
  return Status::Ok();
}

void Replica::SendPieces() {
  for (auto& [follower, sender] : senders_) {
    while (sender.IsDue()) {
      Message piece;
      const Status status = sender.Next(&piece);
      if (status.ok()) application_->Send(piece);
      // The next sender has a new snapshot.
      if (status.code() == StatusCode::kCorruption) {
        storage_->ReportDamage(sender.index());
        snapshot_due_ = true;
      }
    }
  }
}

void Replica::Distribute(const Ready& ready) {
  std::vector<NodeId> unnamed;
  for (const Message& message : ready.messages) {
    if (message.to == kAppendThread) {
      writes_.push_back(message);
    } else if (message.to == kApplyThread) {
      applies_.push_back(message);
    } else if (message.type == MessageType::kSnap) {
      senders_.erase(message.to);
      if (!message.snapshot->membership.Contains(message.to)) {
        unnamed.push_back(message.to);
        continue;
      }
      senders_.try_emplace(message.to, message, snapshot_piece_bytes_, storage_.get(),
                           node_->config());
    } else {
      application_->Send(message);
    }
  }
  reads_.insert(reads_.end(), ready.read_states.begin(), ready.read_states.end());
  // A node that joins can begin only with a snapshot that names it.
  for (const NodeId node : unnamed) {
    node_->ReportSnapshot(node, false);
    if (!storage_->Initial().membership.Contains(node)) RequestSnapshot();
  }
}

Status Replica::Write() {
  for (; !writes_.empty(); writes_.pop_front()) {
    Message& write = writes_.front();
    quiet_ticks_ = 0;
    // Trying costs as much as writing.
    Status status = disk_full_ && !retry_due_
                        ? Status(StatusCode::kNoSpace)
                        : storage_->Save(HardStateOf(write), write.entries, write.snapshot);
    retry_due_ = false;
    const bool was_full = std::exchange(disk_full_, status.code() == StatusCode::kNoSpace);
    if (disk_full_) {
      // Either may be what fills the disk. A snapshot that was begun since may make room.
      receiver_->GiveUp(node_->term(), applied_.index);
      if (saver_ != nullptr && !was_full) static_cast<void>(EndSnapshot(status));
      status = WriteVotes();
      ForgetAnswers();
      return status;
    }
    if (status.ok() && write.snapshot != nullptr) status = Restore();
    if (!status.ok()) return status;
    Deliver(write.responses);
  }
  return Status::Ok();
}

// A vote depends on the term and vote alone being durable: the log that the candidate's was
// compared with holds at least what this node has acknowledged. So does a request for votes: in a
// term that is durable, no other one follows it.
Status Replica::WriteVotes() {
  const auto latest = std::find_if(writes_.rbegin(), writes_.rend(), [](const Message& write) {
    return HardStateOf(write).has_value();
  });
  if (latest != writes_.rend()) {
    // Of the commit index it can say only what is true of the log that is durable.
    const HardState state{latest->term, latest->vote, storage_->Initial().hard_state.commit};
    const Status status = storage_->Save(state, {}, nullptr);
    if (status.code() == StatusCode::kNoSpace) return Status::Ok();
    if (!status.ok()) return status;
    for (Message& write : writes_) {
      if (!HardStateOf(write).has_value()) continue;
      // A later write must not bring back an older term, but has its commit index to tell.
      write.term = state.term;
      write.vote = state.vote;
    }
  }
  for (Message& write : writes_) {
    const auto is_vote = [](const Message& response) {
      return response.type == MessageType::kVoteResp ||
             response.type == MessageType::kPreVoteResp || response.type == MessageType::kVote;
    };
    std::vector<Message> votes;
    std::copy_if(write.responses.begin(), write.responses.end(), std::back_inserter(votes),
                 is_vote);
    std::erase_if(write.responses, is_vote);
    Deliver(votes);
  }
  return Status::Ok();
}

void Replica::ForgetAnswers() {
  std::deque<Message> writes;
  for (Message& write : writes_) {
    if (!writes.empty() && LeavesLog(writes.back()) && LeavesLog(write)) {
      // The later one acknowledges all that the earlier one does, and has its hard state unless
      // that has changed.
      if (!HardStateOf(write).has_value()) {
        write.term = writes.back().term;
        write.vote = writes.back().vote;
        write.commit = writes.back().commit;
      }
      writes.pop_back();
    }
    writes.push_back(std::move(write));
  }
  writes_ = std::move(writes);
}

void Replica::Apply() {
  for (; !applies_.empty(); applies_.pop_front()) {
    for (const Entry& entry : applies_.front().entries) {
      if (entry.type != EntryType::kNormal) {
        MembershipChange change;
        const Status decoded = DecodeChange(entry.data.view(), &change);
        RAFT_CHECK(decoded.ok(), decoded.message());
        const ConfState before = std::exchange(membership_, node_->ApplyMembershipChange(change));
        application_->ApplyMembershipChange(change, membership_);
        // The new member will need one in a moment; see Distribute.
        const bool adds = std::any_of(change.steps.begin(), change.steps.end(), [&](auto step) {
          return membership_.Contains(step.node) && !before.Contains(step.node);
        });
        snapshot_due_ |=
            (adds && node_->role() == Role::kLeader) || HasBug(Bug::kSnapshotPerChange);
        membership_changed_ = true;
      } else if (!entry.data.empty()) {
        application_->Apply(entry);
        schedule_.Measured(application_->StateBytes());
      }
      applied_ = {entry.term, entry.index};
      schedule_.Applied(entry.EncodedSize());
      pace_.Applied(entry.EncodedSize());
    }
    Deliver(applies_.front().responses);
  }
}

void Replica::Deliver(const std::vector<Message>& responses) {
  for (const Message& response : responses) {
    if (response.to != node_->id()) {
      application_->Send(response);
      continue;
    }
    const Status status = node_->Step(response);
    // A node that was removed does not take its own responses.
    RAFT_CHECK(status.ok() || status.code() == StatusCode::kPeerNotFound, status.message());
  }
}

void Replica::AnswerReads() {
  std::erase_if(reads_, [this](const ReadState& read) {
    // What it needs may wait for space. It will be asked for again.
    if (read.index > applied_.index) return disk_full_;
    application_->Read(read.context);
    return true;
  });
}

Status Replica::Reclaim() {
  const int election_ticks = node_->config().election_ticks;
  if (schedule_.shrunk_ticks() / election_ticks >= kShrunkTimeouts) {
    schedule_.Reclaims();
    // It would hold what was deleted.
    snapshot_due_ |= saver_ != nullptr;
    DropSnapshot();
    const Status status = storage_->StartSegment();
    if (!status.ok() && status.code() != StatusCode::kNoSpace) return status;
    reclaiming_ = {.wanted = std::max(storage_->LastIndex(), snapshot_index().Next())};
  }
  if (!reclaiming_.has_value() || saver_ != nullptr) return Status::Ok();
  if (snapshot_index() >= reclaiming_->wanted) {
    reclaiming_->wanted = snapshot_index().Next();
    reclaiming_->patience_ticks =
        now_ticks_ + kFollowerTimeouts * static_cast<uint64_t>(election_ticks);
    if (--reclaiming_->snapshots_left == 0) reclaiming_.reset();
  } else if (applied_.index >= reclaiming_->wanted) {
    // The second one drops the log up to the first, which a follower may be about to receive.
    const ProgressMap& members = node_->progress();
    snapshot_due_ |= node_->role() != Role::kLeader || now_ticks_ >= reclaiming_->patience_ticks ||
                     std::all_of(members.begin(), members.end(), [this](const auto& member) {
                       return member.second.match() >= snapshot_index();
                     });
  } else if (now_ticks_ >= next_nudge_ticks_ && node_->leader() != kNoNode) {
    // No two snapshots end at the same entry, and clients may write no other.
    next_nudge_ticks_ = now_ticks_ + static_cast<uint64_t>(election_ticks);
    static_cast<void>(Propose(Bytes()));
  }
  return Status::Ok();
}

Status Replica::BeginSnapshot() {
  receiver_->GiveUp(node_->term(), applied_.index);
  snapshot_due_ = false;
  schedule_.Begun(membership_);
  pace_.Begin();
  Status status = storage_->StartSnapshot({applied_, membership_}, &writer_);
  if (status.ok()) saver_ = application_->BeginSave(writer_.get());
  if (saver_ != nullptr) return ContinueSnapshot();
  if (status.ok()) status = application_->Save(writer_.get());
  return EndSnapshot(std::move(status));
}

Status Replica::ContinueSnapshot() {
  bool complete = false;
  Status status;
  do {
    const uint64_t size = writer_->size();
    status = saver_->Save(&complete);
    pace_.Wrote(writer_->size() - size);
  } while (status.ok() && !complete && pace_.IsOverdue());
  return status.ok() && !complete ? status : EndSnapshot(std::move(status));
}

Status Replica::EndSnapshot(Status status) {
  saver_ = nullptr;
  const uint64_t size = status.ok() ? writer_->size() : 0;
  if (status.ok()) status = storage_->FinishSnapshot(std::move(writer_));
  if (status.ok()) schedule_.Finished(size);
  writer_ = nullptr;
  if (status.code() != StatusCode::kNoSpace) return status;
  // Until then the log just goes on growing.
  snapshot_due_ = true;
  snapshot_pause_ticks_ = kSnapshotPauseTicks;
  return Status::Ok();
}

void Replica::DropSnapshot() {
  saver_ = nullptr;
  writer_ = nullptr;
}

}  // namespace raft
