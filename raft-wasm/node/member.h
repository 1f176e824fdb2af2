// Member: one node of a cluster: a Replica, its connections to the other nodes, and what waits for
// either: writes, reads, and wishes such as a change of the membership.
//
// Whoever has a port for clients gives it their requests and gets each back exactly once, by
// MemberClient. What arrived before a call of Work goes into the log together, in the order of its
// arrival, and is made durable together.
// A proposal may get lost with a message or a leader. It is then proposed again, with all that came
// after it. So a write may be in the log more than once, and the state has to know it again.
//
// Time comes in ticks. Not thread-safe.
#ifndef RAFT_WASM_NODE_MEMBER_H_
#define RAFT_WASM_NODE_MEMBER_H_

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "raft-core/send_window.h"
#include "raft-storage/replica.h"
#include "raft-wasm/net/socket.h"
#include "raft-wasm/node/addresses.h"
#include "raft-wasm/node/backups.h"
#include "raft-wasm/node/events.h"
#include "raft-wasm/node/facts.h"
#include "raft-wasm/node/gathering.h"
#include "raft-wasm/node/options.h"
#include "raft-wasm/node/thrift.h"
#include "raft-wasm/node/watched_env.h"
#include "raft-wasm/peer/transport.h"

namespace raftd {

// The number of a request, never 0. Later writes have greater ones.
using RequestId = uint64_t;

enum class Failure {
  // Nothing has happened and nothing will.
  kNotDone,
  // Nobody knows whether the write takes effect, now or later.
  kUnknown,
  // This node's disk is full, and nothing has happened.
  kDiskFull,
};

// The replicated state and the clients that wait. The calls come from within Tick, Work and, for
// Restore, Open; none may call the member, except to ask for its status.
class MemberClient {
 public:
  virtual ~MemberClient() = default;
  // Applies a write. *request is then its number if it is one of this node, else 0; of this node's
  // writes with lower numbers none may take effect any more. After an error the node ends.
  virtual raft::Status Apply(raft::Index index, std::string_view data, RequestId* request) = 0;
  // The state is recent enough for the read; or the wish has come true.
  virtual void Ready(RequestId request) = 0;
  virtual void Fail(RequestId request, Failure failure) = 0;
  // The addresses of the members have changed; they are part of the state.
  virtual void KeepAddresses(std::string addresses) = 0;
  // As raft::Application. *addresses is what was kept.
  virtual raft::Status Save(raft::SnapshotWriter* writer) = 0;
  virtual std::unique_ptr<raft::StateSaver> BeginSave(raft::SnapshotWriter* /*writer*/) {
    return nullptr;
  }
  virtual raft::Status Restore(raft::SnapshotReader* reader, std::string* addresses) = 0;
  virtual uint64_t StateBytes() const { return 0; }
};

// Something that is asked for until it is so.
struct Wish {
  std::function<bool()> is_fulfilled;
  std::function<void()> ask;
  // While this says yes, the wish does not run out of time. May be empty.
  std::function<bool()> is_under_way = {};
};

class Member : private raft::Application, private TransportClient, private SyncWatcher {
 public:
  // Starts the node from its files. `listener` accepts the connections of other nodes. All but the
  // options is borrowed. Errors: as raft::Replica::Open.
  // `events` may be null.
  static raft::Status Open(const Options& options, raft::Env* env, Descriptor listener,
                           uint64_t incarnation, MemberClient* client, raft::RandomSource* random,
                           raft::Logger* logger, Events* events, std::unique_ptr<Member>* member);

  // Puts data, which is not empty, into the log, for Apply on all nodes.
  void Write(RequestId request, std::string_view data);
  // Asks for a moment at which the state holds all that was acknowledged before now.
  void Read(RequestId request);
  // Has the wish asked for until it is fulfilled, or fails after the time that requests have.
  void Want(RequestId request, Wish wish);
  // Proposes the change until the membership is as it says; who votes need not be added. Errors:
  // kInvalidMembershipChange if it makes no sense; the request gets no other answer then.
  raft::Status Change(RequestId request, const raft::MembershipChange& change);
  // Puts data into the log at once, if this node leads and no change of the membership is under
  // way: so membership() is the one in force when the entry is applied. It may be lost.
  void WriteAsLeader(std::string_view data);

  void Watch(PollSet* polled) { transport_.Watch(polled); }
  void Handle(const PollSet& polled) { transport_.Handle(polled); }
  // `ticks` of time have passed, at least 1.
  void Tick(uint64_t ticks);
  // Does the work at hand. After an error the node can do nothing more.
  raft::Status Work();
  // Whether there is more, for the next call, that waits for nothing.
  bool HasWork() const { return (has_more_writes_ && HasRoomForWrites()) || replica_->HasWork(); }
  // When to call it next, if nothing happens before the next tick.
  std::optional<std::chrono::steady_clock::time_point> next_work() const;

  // Makes the follower that is furthest the leader, if this node leads.
  void HandOver();

  // ---- what there is to know ----
  raft::NodeId id() const { return options_.id; }
  raft::NodeId leader() const { return replica_->node()->leader(); }
  bool IsLeader() const { return leader() == id(); }
  raft::Replica* replica() { return replica_.get(); }
  Backups* backups() { return &backups_; }
  const Addresses& addresses() const { return addresses_; }
  const Transport& transport() const { return transport_; }
  const raft::Membership& membership() const { return replica_->node()->membership(); }
  // The max-memory of this node, or of a connected one. Older releases do not tell theirs.
  std::optional<uint64_t> MaxMemoryOf(raft::NodeId node) const;
  // Whether there is nobody to leave the cluster to.
  bool IsAlone() const;
  // All but what only the port for clients knows.
  Facts GetFacts() const;

 private:
  struct PendingWrite {
    RequestId id = 0;
    raft::Bytes data;
    uint64_t deadline_ticks = 0;
    // When it was last proposed, if it was, and in which term.
    uint64_t proposed_ticks = 0;
    raft::Term proposed_term;
    // The bytes of proposed writes at that time, its own batch included.
    size_t flight_bytes = 0;
    // How often it was proposed.
    int attempts = 0;
    std::chrono::steady_clock::time_point proposed_at;
    // Whether it may have taken effect without Apply: by a snapshot.
    bool may_be_in_snapshot = false;
  };
  struct JoinRequest {
    uint64_t ticks = 0;
    // Where the log ended.
    raft::Index log_end;
  };
  struct PendingRead {
    RequestId id = 0;
    uint64_t deadline_ticks = 0;
  };
  struct PendingWish {
    RequestId id = 0;
    Wish wish;
    uint64_t deadline_ticks = 0;
    uint64_t ask_again_ticks = 0;
  };

  Member(const Options& options, raft::Env* env, Descriptor listener, uint64_t incarnation,
         MemberClient* client, raft::RandomSource* random, raft::Logger* logger, Events* events);

  // raft::Application
  void Send(const raft::Message& message) override;
  void Apply(const raft::Entry& entry) override;
  void ApplyMembershipChange(const raft::MembershipChange& change,
                             const raft::ConfState& membership) override;
  void Read(const raft::Bytes& context) override;
  raft::Status Save(raft::SnapshotWriter* writer) override;
  std::unique_ptr<raft::StateSaver> BeginSave(raft::SnapshotWriter* writer) override;
  raft::Status Restore(raft::SnapshotReader* reader) override;
  uint64_t StateBytes() const override { return client_->StateBytes(); }
  // TransportClient
  void TakeMessage(const raft::Message& message) override;
  void TakeIncomplete(const raft::Message& header) override;
  void TakeJoin(raft::NodeId sender, std::string_view record) override;
  // SyncWatcher
  void BeforeSync() override { transport_.Flush(); }
  void AfterSync(std::chrono::nanoseconds duration) override;

  bool IsWatched() const { return events_ != nullptr && events_->IsWatched(); }
  Recorder* GetRecorder() const { return events_ == nullptr ? nullptr : events_->recorder(); }
  // Tells those who watch of a message that they may want to know of.
  void TellOf(const raft::Message& message);
  // Tells them how far the log and the snapshots have come.
  void TellOfProgress();
  MemberAddress OwnAddress() const;
  void Begin();
  bool HasRoomForWrites() const;
  PendingWrite TakeFirstWrite();
  // Counts those as not proposed that may be lost.
  void FindLostWrites();
  void ProposeWrites();
  void RefuseWrites();
  void AskForReads();
  void AskForWishes();
  void Expire();
  // Connects to whoever is a member.
  // Proposes a change, with the addresses of the first members that the cluster lacks.
  void Propose(raft::MembershipChange change);
  void UpdatePeers();

  const Options options_;
  const uint64_t incarnation_;
  MemberClient* const client_;
  raft::Logger* const logger_;
  Events* const events_;
  // What Raft logs to.
  RoleReporter reporter_;
  WatchedEnv env_;
  Transport transport_;
  Thrift thrift_;
  Gathering gathering_;
  Addresses addresses_;
  bool addresses_changed_ = true;
  std::unique_ptr<raft::Replica> replica_;
  Backups backups_;
  // The last request of each learner that wants a vote.
  std::map<raft::NodeId, JoinRequest> joining_;
  uint64_t now_ticks_ = 0;
  const uint64_t patience_ticks_;
  // The most that this node has proposed and not seen take effect; and that may be uncommitted
  // when it proposes more as the leader.
  const uint64_t max_proposed_bytes_;
  const uint64_t max_uncommitted_bytes_;
  std::deque<PendingWrite> writes_;
  // How many of them, from the first one on, are on their way, and how large those are.
  size_t proposed_ = 0;
  size_t proposed_bytes_ = 0;
  // A follower's limit on those bytes: its answers to the leader queue behind them.
  raft::SendWindow forwarding_;
  // Whether there was no room for others, or more are to come with them.
  bool has_more_writes_ = false;
  bool gathers_ = false;
  // When the last write of this node took effect, and when it was proposed.
  uint64_t last_effect_ticks_ = 0;
  std::optional<std::chrono::steady_clock::time_point> last_effect_proposed_at_;
  // When a part of a message from the leader last arrived.
  uint64_t receiving_ticks_ = 0;
  std::deque<PendingRead> reads_;
  std::list<PendingWish> wishes_;
  // The last read that was asked for, of whom, and when.
  RequestId asked_read_ = 0;
  raft::NodeId asked_leader_;
  uint64_t asked_ticks_ = 0;
  // The last message to the leader may not have arrived.
  bool leader_unreachable_ = false;
  Durations syncs_;
  // What those who watch were told last.
  raft::Index told_committed_;
  raft::Index told_snapshot_;
  // An entry or message that this node cannot go on with. Nobody may count on its state any more.
  raft::Status failure_;
};

}  // namespace raftd

#endif  // RAFT_WASM_NODE_MEMBER_H_
