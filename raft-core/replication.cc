// Log replication and snapshots: Raft paper sections 5.3 and 7, thesis section 10.2.
#include <algorithm>
#include <utility>

#include "raft-core/describe.h"
#include "raft-core/planted_bug.h"
#include "raft-core/raft.h"

namespace raft {

// ---- the leader's side ----

Status Raft::HandleProposal(const Message& message) {
  if (message.entries.empty()) return Status(StatusCode::kMalformed, "a proposal without entries");
  // A leader that was removed may only finish what it began.
  if (FindProgress(id()) == nullptr) return Status(StatusCode::kProposalDropped);
  if (transferee_ != kNoNode) {
    Debug(id(), " [term ", term_, "] transfer leadership to ", transferee_,
          " is in progress; dropping proposal");
    return Status(StatusCode::kProposalDropped);
  }
  const Index pending_before = pending_change_;
  proposed_ = message.entries;
  if (Status status = ScreenMembershipChanges(&proposed_); !status.ok()) return status;
  if (!AppendEntries(&proposed_)) {
    pending_change_ = pending_before;
    return Status(StatusCode::kProposalDropped);
  }
  BroadcastAppend();
  return Status::Ok();
}

bool Raft::AppendEntries(std::vector<Entry>* entries) {
  const uint64_t bytes = PayloadSize(*entries);
  // A single proposal of any size is taken, and entries without payload always.
  if (config_.max_uncommitted_bytes != 0 && uncommitted_bytes_ > 0 && bytes > 0 &&
      uncommitted_bytes_ + bytes > config_.max_uncommitted_bytes) {
    Warning(id(),
            " appending new entries to log would exceed uncommitted entry size limit; "
            "dropping proposal");
    return false;
  }
  uncommitted_bytes_ += bytes;
  Index index = log_.LastIndex();
  for (Entry& entry : *entries) {
    index = index.Next();
    entry.term = term_;
    entry.index = index;
  }
  log_.Append(*entries);
  // The leader acknowledges its own entries once they are durable, like any follower.
  Message acknowledgement;
  acknowledgement.type = MessageType::kAppResp;
  acknowledgement.to = id();
  acknowledgement.index = index;
  Send(std::move(acknowledgement));
  return true;
}

bool Raft::MaybeSendAppend(NodeId to, bool send_if_empty) {
  Progress* progress = FindProgress(to);
  RAFT_CHECK(progress != nullptr, "no progress for ", to);
  if (progress->IsPaused()) return false;

  const Index previous = progress->next().Previous();
  const std::optional<Term> previous_term = log_.TermOf(previous);
  if (!previous_term.has_value()) return MaybeSendSnapshot(to, progress);

  const std::optional<SendWindow>& window = progress->inflights().window();
  const uint64_t max_bytes = window.has_value()
                                 ? std::min(config_.max_message_bytes, window->message_limit())
                                 : config_.max_message_bytes;
  Message message;
  // A full window lets only empty messages through: should all in flight be lost, one of these gets
  // an answer (after a heartbeat) and restarts the flow.
  const bool probes = progress->state() == ProgressState::kProbe;
  if (probes ? !progress->has_large_probe() : !progress->inflights().Full()) {
    std::vector<Entry> spare;
    if (!spare_vectors_.empty()) {
      spare = std::move(spare_vectors_.back());
      spare_vectors_.pop_back();
    }
    std::optional<std::vector<Entry>> entries =
        log_.EntriesFrom(progress->next(), max_bytes, std::move(spare));
    if (!entries.has_value()) return MaybeSendSnapshot(to, progress);
    message.entries = *std::move(entries);
  }
  if (message.entries.empty() && !send_if_empty) return false;
  // Every answer to a heartbeat repeats the probe, and many come at once from a follower that was
  // busy or behind a slow link. An empty probe finds the end of the match just as well.
  if (probes && EncodedSize(message.entries) > SendWindow::kMinBytes / 8) {
    progress->FoundLargeProbe();
    if (window.has_value()) message.entries.clear();
  }
  if (probes && progress->has_large_probe()) progress->Pause();

  message.type = MessageType::kApp;
  message.to = to;
  message.index = previous;
  message.log_term = *previous_term;
  message.commit = log_.committed();
  progress->SentEntries(message.entries.size(), PayloadSize(message.entries));
  progress->SentCommit(log_.committed());
  Send(std::move(message));
  return true;
}

void Raft::ReuseMemory(std::vector<Entry> entries) {
  // Enough for a few messages to each follower, while what a peak needed is given back.
  constexpr size_t kSpareVectors = 16;
  if (entries.capacity() == 0 || spare_vectors_.size() == kSpareVectors) return;
  entries.clear();
  spare_vectors_.push_back(std::move(entries));
}

bool Raft::MaybeSendSnapshot(NodeId to, Progress* progress) {
  if (!progress->recently_active()) {
    Debug("ignore sending snapshot to ", to, " since it is not recently active");
    return false;
  }
  Message message;
  const Status status = log_.LatestSnapshot(&message.snapshot);
  if (status.code() == StatusCode::kSnapshotTemporarilyUnavailable) {
    Debug(id(), " failed to send snapshot to ", to, " because snapshot is temporarily unavailable");
    return false;
  }
  RAFT_CHECK(status.ok(), "snapshot from storage: ", status.message());
  RAFT_CHECK(message.snapshot != nullptr && message.snapshot->index > Index(),
             "entries were compacted, but there is no snapshot: ", log_.Describe());
  const Index index = message.snapshot->index;
  Debug(id(), " [firstindex: ", log_.FirstIndex(), ", commit: ", log_.committed(),
        "] sent snapshot[index: ", index, ", term: ", message.snapshot->term, "] to ", to, " [",
        *progress, "]");
  progress->BecomeSnapshot(index);
  Debug(id(), " paused sending replication messages to ", to, " [", *progress, "]");
  message.type = MessageType::kSnap;
  message.to = to;
  Send(std::move(message));
  return true;
}

void Raft::SendHeartbeat(NodeId to, uint64_t round) {
  Progress* progress = FindProgress(to);
  RAFT_CHECK(progress != nullptr, "no progress for ", to);
  Message message;
  message.type = MessageType::kHeartbeat;
  message.to = to;
  // The follower may commit only what is known to be equal to the leader's log.
  message.commit = std::min(progress->match(), log_.committed());
  message.round = round;
  progress->SentCommit(message.commit);
  Send(std::move(message));
}

void Raft::BroadcastAppend() {
  for (const auto& [peer, progress] : progress_) {
    if (peer != id()) SendAppend(peer);
  }
}

void Raft::BroadcastHeartbeat() {
  const uint64_t round = reads_.BeginRound(now_ticks_);
  for (const auto& [peer, progress] : progress_) {
    if (peer != id()) SendHeartbeat(peer, round);
  }
}

bool Raft::MaybeCommit() {
  const Index index = membership_.voters.CommittedIndex([this](NodeId voter) {
    const auto found = progress_.find(voter);
    return found == progress_.end() ? Index() : found->second.match();
  });
  const Term term = HasBug(Bug::kOldTermByCounting) ? log_.TermOf(index).value_or(Term()) : term_;
  return log_.CommitIfMatches({term, index});
}

void Raft::HandleAppendResponse(const Message& message, Progress* progress) {
  progress->set_recently_active(true);
  if (message.reject) {
    HandleAppendRejection(message, progress);
    return;
  }
  if (message.index > log_.LastIndex()) {
    // No follower of this term can hold more than its leader.
    Warning(id(), " ignored MsgAppResp from ", message.from, " for index ", message.index,
            " beyond the log's end ", log_.LastIndex());
    return;
  }
  // An old acknowledgement is news only for a probe of a follower that is up to date.
  const bool probe_answered =
      progress->state() == ProgressState::kProbe && progress->match() == message.index;
  if (!progress->Acknowledge(message.index) && !probe_answered) return;

  switch (progress->state()) {
    case ProgressState::kProbe:
      progress->BecomeReplicate();
      break;
    case ProgressState::kSnapshot:
      // Whichever snapshot the follower got, this one or another: what counts is that the log can
      // take over from there.
      if (progress->match().Next() >= log_.FirstIndex()) {
        Debug(id(), " recovered from needing snapshot, resumed sending replication messages to ",
              message.from, " [", *progress, "]");
        progress->BecomeProbe();
        progress->BecomeReplicate();
      }
      break;
    case ProgressState::kReplicate:
      progress->FreeInflights(message.index);
      break;
  }

  if (MaybeCommit()) {
    ReleasePostponedReads();
    BroadcastAppend();
  } else if (message.from != id() && progress->CanAdvanceCommit(log_.committed())) {
    SendAppend(message.from);
  }
  // The window may have room for several messages now.
  if (message.from != id()) {
    while (MaybeSendAppend(message.from, /*send_if_empty=*/false)) {
    }
  }
  if (message.from == transferee_ && progress->match() == log_.LastIndex()) {
    Info(id(), " sent MsgTimeoutNow to ", message.from, " after received MsgAppResp");
    SendTimeoutNow(message.from);
  }
}

void Raft::HandleAppendRejection(const Message& message, Progress* progress) {
  Debug(id(), " received MsgAppResp(rejected, hint: (index ", message.reject_hint, ", term ",
        message.log_term, ")) from ", message.from, " for index ", message.index);
  Index hint = message.reject_hint;
  if (message.log_term > Term()) {
    // The follower's log has this term at the hint. Terms only grow along a log, so wherever ours
    // has a larger one at or before the hint the logs differ. This skips a term of ours for each
    // refusal; the follower's own hint has skipped the like of its terms (HandleAppend).
    hint = log_.FindMatchCandidate(hint, message.log_term).index;
  }
  if (!progress->Reject(message.index, hint)) return;
  Debug(id(), " decreased progress of ", message.from, " to [", *progress, "]");
  if (progress->state() == ProgressState::kReplicate) progress->BecomeProbe();
  SendAppend(message.from);
}

void Raft::HandleHeartbeatResponse(const Message& message, Progress* progress) {
  progress->set_recently_active(true);
  progress->Resume();
  // To a full window this sends an empty probe, and to a follower that was reported unreachable the
  // message that brings it back to replication.
  if (progress->match() < log_.LastIndex() || progress->state() == ProgressState::kProbe) {
    SendAppend(message.from);
  }
  reads_.Acknowledge(message.from, message.round);
  ConfirmReads();
}

void Raft::HandleSnapshotStatus(const Message& message, Progress* progress) {
  if (progress->state() != ProgressState::kSnapshot) return;
  if (message.reject) {
    progress->SnapshotFailed();
  } else {
    progress->BecomeProbe();
  }
  Debug(id(), message.reject ? " snapshot failed" : " snapshot succeeded",
        ", resumed sending replication messages to ", message.from, " [", *progress, "]");
  // The follower's own word comes first; after a failure, the next heartbeat's answer.
  progress->Pause();
}

void Raft::HandleCheckQuorum() {
  Votes active;
  for (const auto& [peer, progress] : progress_) {
    if (!progress.learner()) active[peer] = progress.recently_active();
  }
  if (membership_.voters.Vote(active) != VoteResult::kWon) {
    Warning(id(), " stepped down to follower since quorum is not active");
    BecomeFollower(term_, kNoNode);
  }
  for (auto& [peer, progress] : progress_) {
    if (peer != id()) progress.set_recently_active(false);
  }
}

// ---- messages that take long to arrive ----

void Raft::ReportReceiving(const Message& header) {
  if (role_ == Role::kLeader) {
    // The follower's answers to heartbeats are queued behind its proposal.
    Progress* const progress = FindProgress(header.from);
    if (header.type == MessageType::kProp && progress != nullptr) {
      progress->set_recently_active(true);
    }
    return;
  }
  const bool from_leader = header.type == MessageType::kApp || header.type == MessageType::kSnap;
  if (!from_leader || header.term != term_ || term_ == Term() || header.from == id()) return;
  if (role_ != Role::kFollower) BecomeFollower(term_, header.from);
  HearLeader(header.from);
  // A rejection of index 0 is out of date for any leader that sends entries, so it only marks this
  // node as active. An answer to a heartbeat would also make the leader repeat its probe.
  Message response;
  response.type = MessageType::kAppResp;
  response.to = header.from;
  response.reject = true;
  Send(std::move(response));
}

// ---- the follower's side ----

void Raft::HandleAppend(const Message& message) {
  Message response;
  response.type = MessageType::kAppResp;
  response.to = message.from;
  if (message.index < log_.committed()) {
    // Old news: everything committed matches anyway.
    response.index = log_.committed();
    Send(std::move(response));
    return;
  }
  const LogPosition previous{message.log_term, message.index};
  if (const std::optional<Index> last =
          log_.AppendIfMatches(previous, message.entries, message.commit);
      last.has_value()) {
    response.index = *last;
    Send(std::move(response));
    return;
  }
  Debug(id(), " [logterm: ", log_.TermOf(message.index).value_or(Term()),
        ", index: ", message.index, "] rejected MsgApp [logterm: ", message.log_term,
        ", index: ", message.index, "] from ", message.from);
  // The leader's log has message.log_term at message.index, and no larger term before it. So the
  // logs differ wherever ours has a larger one; the hint skips all of that at once.
  const LogPosition hint =
      log_.FindMatchCandidate(std::min(message.index, log_.LastIndex()), message.log_term);
  response.index = message.index;
  response.reject = true;
  response.reject_hint = hint.index;
  response.log_term = hint.term;
  Send(std::move(response));
}

void Raft::HandleHeartbeat(const Message& message) {
  log_.CommitTo(message.commit);
  Message response;
  response.type = MessageType::kHeartbeatResp;
  response.to = message.from;
  response.round = message.round;
  Send(std::move(response));
}

void Raft::HandleSnapshot(const Message& message) {
  const Snapshot& snapshot = *message.snapshot;
  if (log_.applying() > log_.applied() && WouldRestore(snapshot)) {
    // Entries that are being applied, changes of membership among them, must not meet a later
    // state. The leader sends another snapshot, as if this one had been lost.
    Info(id(), " ignored snapshot [index: ", snapshot.index, ", term: ", snapshot.term,
         "] while entries are being applied");
    return;
  }
  const bool restored = RestoreSnapshot(message.snapshot);
  Info(id(), " [commit: ", log_.committed(), restored ? "] restored" : "] ignored",
       " snapshot [index: ", snapshot.index, ", term: ", snapshot.term, "]");
  Message response;
  response.type = MessageType::kAppResp;
  response.to = message.from;
  response.index = restored ? log_.LastIndex() : log_.committed();
  Send(std::move(response));
}

bool Raft::WouldRestore(const Snapshot& snapshot) const {
  return snapshot.index > log_.committed() && snapshot.membership.Contains(id()) &&
         !log_.Matches({snapshot.term, snapshot.index}) &&
         FromConfState(snapshot.membership).status.ok();
}

bool Raft::RestoreSnapshot(const SnapshotRef& snapshot) {
  if (snapshot->index <= log_.committed()) return false;
  RAFT_CHECK(role_ == Role::kFollower, RoleName(role_), " restores a snapshot");
  // A node that is no member would not know what to do next. The leader sends none such; a snapshot
  // from before this node joined is possible, and a later one follows.
  if (!snapshot->membership.Contains(id())) {
    Warning(id(), " attempted to restore snapshot but it is not in the ConfState ",
            DescribeConfState(snapshot->membership), "; should never happen");
    return false;
  }
  const LogPosition end{snapshot->term, snapshot->index};
  if (log_.Matches(end)) {
    // Everything in the snapshot is in the log already.
    const LogPosition last = log_.Last();
    Info(id(), " [commit: ", log_.committed(), ", lastindex: ", last.index,
         ", lastterm: ", last.term, "] fast-forwarded commit to snapshot [index: ", end.index,
         ", term: ", end.term, "]");
    log_.CommitTo(end.index);
    return false;
  }
  const MembershipResult membership = FromConfState(snapshot->membership);
  if (!membership.status.ok()) {
    Warning(id(), " ignored a snapshot: ", membership.status.message());
    return false;
  }
  RAFT_CHECK(WouldRestore(*snapshot));
  log_.Restore(snapshot);
  progress_.clear();
  SwitchTo(membership.membership);
  const LogPosition last = log_.Last();
  Info(id(), " [commit: ", log_.committed(), ", lastindex: ", last.index, ", lastterm: ", last.term,
       "] restored snapshot [index: ", end.index, ", term: ", end.term, "]");
  return true;
}

// ---- application ----

void Raft::AppliedSnapshot(const Snapshot& snapshot) {
  log_.SnapshotStableTo(snapshot.index);
  AppliedTo(snapshot.index, 0);
}

void Raft::AppliedTo(Index index, uint64_t bytes) {
  const Index applied = std::max(index, log_.applied());
  log_.AppliedTo(applied, bytes);
  LeaveJointIfDue();
}

}  // namespace raft
