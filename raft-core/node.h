// Node: one member of a Raft group, as the application sees it. It neither reads clocks nor files
// nor sockets; the application passes in time and messages and does the writing and sending:
//
//   while (running) {
//     wait for a tick, a message or a proposal; call Tick, Step or Propose;
//     while (node.HasReady()) {
//       const Ready& ready = node.TakeReady();
//       1. write ready.snapshot, ready.entries and ready.hard_state to storage, and make them
//          durable if ready.MustBeDurable();
//       2. only then send ready.messages;
//       3. install ready.snapshot in the state machine, then apply ready.committed_entries; for
//          entries that change the membership call ApplyMembershipChange;
//       4. node.Advance();
//     }
//   }
//
// With Config::async_storage_writes steps 1 and 3 become messages to kAppendThread and kApplyThread
// within ready.messages. All other messages may be sent at once. Messages to one thread are done in
// order, none is lost, and once one is done (kStorageAppend: durable) its responses are delivered,
// those to this node by Step. Advance is not called.
//
// Not thread-safe. A Ready is valid until the next one is taken; copies of what it holds stay
// valid.
#ifndef RAFT_CORE_NODE_H_
#define RAFT_CORE_NODE_H_

#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "raft-core/config.h"
#include "raft-core/logger.h"
#include "raft-core/message.h"
#include "raft-core/raft.h"
#include "raft-core/random_source.h"
#include "raft-core/status.h"
#include "raft-core/storage.h"

namespace raft {

// State that is good to know and need not be durable.
struct SoftState {
  NodeId leader;
  Role role = Role::kFollower;
  friend bool operator==(const SoftState&, const SoftState&) = default;
};

// Work for the application; see the order above.
struct Ready {
  // Set when changed.
  std::optional<SoftState> soft_state;
  std::optional<HardState> hard_state;
  // Reads that may be served once their index is applied.
  std::vector<ReadState> read_states;
  // To be appended to the log, replacing what is there at and after the first one's index.
  std::vector<Entry> entries;
  // Replaces log and state machine; null if there is none.
  SnapshotRef snapshot;
  // To be applied. They may be among `entries` too, unless storage writes are asynchronous.
  std::vector<Entry> committed_entries;
  std::vector<Message> messages;
  // Whether term, vote or log change.
  bool must_sync = false;

  // Whether messages must wait until the writes are durable. A lone commit index need not be, until
  // an entry follows that changes the membership: the two must become durable together.
  bool MustBeDurable() const { return must_sync || snapshot != nullptr; }
};

// A node's state at one moment, for people and dashboards.
struct NodeStatus {
  NodeId id;
  HardState hard_state;
  SoftState soft_state;
  Index applied;
  Index last_index;
  NodeId transferee;
  uint64_t uncommitted_bytes = 0;
  int election_elapsed_ticks = 0;
  int election_timeout_ticks = 0;
  Membership membership;
  // What the leader knows of everyone; empty on others.
  ProgressMap progress;

  // One JSON object, in one line.
  std::string ToJson() const;
};

class Node {
 public:
  // Starts or restarts a node from storage. A new group begins with storages that hold the same
  // snapshot with the first membership. The storage, random source and logger are borrowed.
  // REQUIRES: config.Validate() is ok.
  Node(const Config& config, const Storage* storage, RandomSource* random, Logger* logger);

  // ---- inputs ----

  // One tick of time has passed. After a pause of the process it is called for each tick that was
  // missed, or for an election timeout of them, before anything else.
  void Tick() { raft_.Tick(); }
  // A message arrived. Errors: kLocalMessage, kPeerNotFound, kMalformed, and those of the request a
  // message may carry; kCorruption if a leader counts on entries that this node does not have. If
  // leaders can be trusted, this node has lost them and must stop, as it may have lost votes too. A
  // message with an error has changed nothing.
  Status Step(const Message& message);
  // Whether this kSnap message would replace the log by its snapshot. Otherwise the state in the
  // snapshot is of no use, and Step needs none.
  bool WouldRestore(const Message& message) const;
  // Starts an election.
  void Campaign();
  // Proposes to append data to the log. Acceptance promises nothing: whether it was committed shows
  // when it is applied. Empty data looks like the entry that a leader begins its term with. Errors:
  // kProposalDropped (no leader, or it is busy).
  Status Propose(Bytes data);
  // Proposes several entries that will follow each other in the log: accepts all or none. Followers
  // get them in one message, so this is much cheaper than one by one. REQUIRES: not empty.
  Status ProposeBatch(std::span<const Bytes> batch);
  // Proposes a membership change; on acceptance it may still be replaced by an empty entry, if it
  // does not fit. Errors: as Propose.
  Status ProposeMembershipChange(const MembershipChange& change);
  // The same for a change of one node, in the entry type for those.
  Status ProposeSingleChange(const SingleChange& change, Bytes context = Bytes());
  // A committed membership change takes effect now. Must be called for each one in the order of the
  // log, also by the nodes it removes. Returns the new membership, which belongs into snapshots. A
  // change that does not fit the old one has no effect on any node. A node that was added can begin
  // only with a snapshot that names it, so the storage needs a new one now.
  ConfState ApplyMembershipChange(const MembershipChange& change);
  // Asks for a moment to read at: once it is known, a ReadState with the same context is in a
  // Ready. Requests may be lost with messages or leaders; ask again after a while.
  void ReadIndex(Bytes context);
  // Makes another voter the leader; has no effect if that fails within an election timeout.
  void TransferLeadership(NodeId successor);
  // Makes a follower act as if its leader were gone, so that it votes for others. No effect with
  // reads by lease.
  void ForgetLeader();
  // The last message to the node was not delivered.
  void ReportUnreachable(NodeId node);
  // More bytes of an incomplete message have arrived; `header` has its type, sender and term (see
  // DecodeMessageHeader). Call it once per tick while that goes on. Heartbeats and their answers
  // cannot pass the message, so this takes their place and prevents an election. It confirms no
  // read and no entry.
  void ReportReceiving(const Message& header) { raft_.ReportReceiving(header); }
  // How sending a snapshot to the node ended. REQUIRED after each, or the leader waits for it.
  void ReportSnapshot(NodeId node, bool delivered);

  // ---- outputs ----

  // Whether TakeReady has anything to hand out.
  bool HasReady() const;
  // Hands out the work at hand, valid until the next call. REQUIRES: Advance was called for the
  // last one (unless storage writes are asynchronous).
  const Ready& TakeReady();
  // The work of the last Ready is done. REQUIRES: storage writes are not asynchronous.
  void Advance();

  // ---- queries ----

  NodeId id() const { return raft_.id(); }
  const Config& config() const { return raft_.config(); }
  Role role() const { return raft_.role(); }
  Term term() const { return raft_.term(); }
  // kNoNode if none is known.
  NodeId leader() const { return raft_.leader(); }
  // To whom this leader is handing over; kNoNode if to nobody.
  NodeId transferee() const { return raft_.transferee(); }
  // In force, which a change is once it is applied.
  const Membership& membership() const { return raft_.membership(); }
  // What this leader knows of each member. Says nothing on other nodes.
  const ProgressMap& progress() const { return raft_.progress(); }
  // The first entry that the log still has, and the last ones: of all, and of those that are
  // durable here, known to be committed, and applied.
  Index first_index() const { return raft_.log().FirstIndex(); }
  Index last_index() const { return raft_.log().LastIndex(); }
  Index durable_index() const { return raft_.log().unstable().offset().Previous(); }
  Index committed_index() const { return raft_.log().committed(); }
  Index applied_index() const { return raft_.log().applied(); }
  // Whether the log of this leader may hold a change of the membership that is not applied.
  bool HasPendingMembershipChange() const { return raft_.HasPendingMembershipChange(); }
  // What this leader has taken and not applied; see Config::max_uncommitted_bytes.
  uint64_t uncommitted_bytes() const { return raft_.uncommitted_bytes(); }
  // A copy of all that, to show or keep.
  NodeStatus GetStatus() const;
  // The protocol's own state, for what judges or draws it, such as tests and simulators. Programs
  // need only the queries above.
  const Raft& raft() const { return raft_; }

  // For tests: replaces the drawn election timeout until the next one is drawn.
  void SetRandomizedElectionTicks(int ticks) { raft_.set_randomized_election_ticks(ticks); }

 private:
  bool async() const { return raft_.config().async_storage_writes; }
  // Committed entries may be applied before they are durable here only if Ready's order makes them
  // durable first.
  bool allow_unstable() const { return !async(); }
  // Takes a message that this node made itself, with which nothing can be wrong.
  void StepOwn(const Message& message);
  SoftState CurrentSoftState() const { return {raft_.leader(), raft_.role()}; }
  Status ProposeEntry(EntryType type, Bytes data);
  // Proposes the entries of proposal_.
  Status ProposeEntries();
  // The work of ready_ as messages to the storage threads.
  void AddStorageWork();
  Message StorageAppend();
  Message StorageApply() const;
  bool NeedsAppendResponse() const;
  Message StorageAppendResponse() const;
  // Sorts out which messages wait for Advance.
  void DistributeMessages();

  Raft raft_;
  Ready ready_;
  // The latest proposal; a member only to use its memory again.
  Message proposal_;
  // What the last Ready said.
  SoftState soft_state_;
  HardState hard_state_;
  // Messages of this node to itself that Advance delivers.
  std::vector<Message> on_advance_;
  bool awaits_advance_ = false;
};

}  // namespace raft

#endif  // RAFT_CORE_NODE_H_
