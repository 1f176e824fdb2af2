// Replica: a member of a group whose log, votes and snapshots are in a directory and whose
// committed entries drive a state machine. It does for Node all that node.h asks of an application,
// in the right order; what is left to its owner is time, the network and the state machine:
//
//   while (running) {
//     wait for a tick, a message or a request; call Tick, Receive, Propose or ReadIndex;
//     Work();
//   }
//
// Whatever came in before a call of Work is made durable by one sync. Messages that promise nothing
// are sent before it, so that a leader's followers write at the same time as it does.
//
// While the disk is full a replica sends heartbeats, serves reads and votes, and refuses proposals;
// if it leads, a node with space takes over. It looks for space at each tick, and goes on by itself
// when there is some. After any other error of the disk it can do no more.
//
// Neither clock, network nor threads; not thread-safe.
#ifndef RAFT_STORAGE_REPLICA_H_
#define RAFT_STORAGE_REPLICA_H_

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "raft-core/node.h"
#include "raft-storage/catch_up.h"
#include "raft-storage/durable_storage.h"
#include "raft-storage/held_proposals.h"
#include "raft-storage/snapshot_pace.h"
#include "raft-storage/snapshot_schedule.h"
#include "raft-storage/snapshot_stream.h"
#include "raft-storage/state_saver.h"

namespace raft {

// What a replica needs from its owner. The calls come from within Work and, for Restore, Open; none
// may call the replica.
class Application {
 public:
  virtual ~Application() = default;
  // Sends a message to another node, where Replica::Receive takes it. It may be lost.
  virtual void Send(const Message& message) = 0;
  // Applies a committed entry, whose data is not empty. Must depend on nothing but the state and
  // the entry.
  virtual void Apply(const Entry& entry) = 0;
  // The same for a membership change; `membership` is the one in force from now on.
  virtual void ApplyMembershipChange(const MembershipChange& /*change*/,
                                     const ConfState& /*membership*/) {}
  // The state is now recent enough for the read that ReadIndex asked for with this context.
  virtual void Read(const Bytes&) {}
  // Appends the state to a snapshot. Errors: those of the writer.
  virtual Status Save(SnapshotWriter* writer) = 0;
  // If Save would take too long, returns a StateSaver that writes the current state in parts,
  // between other work. After null, Save is called. The writer outlives the StateSaver.
  virtual std::unique_ptr<StateSaver> BeginSave(SnapshotWriter* /*writer*/) { return nullptr; }
  // Replaces the state by that of a snapshot. An empty one stands for the state of a new group.
  // Errors: those of the reader.
  virtual Status Restore(SnapshotReader* reader) = 0;
  // About how many bytes the state has, which must be quick to tell. With it, the space of deleted
  // data returns soon, and not only when the log has grown by as much.
  virtual uint64_t StateBytes() const { return 0; }
};

struct ReplicaOptions {
  Identity identity;
  // id, applied and async_storage_writes are set by the replica.
  Config config;
  LogOptions log;
  // The members of a new group, the same for each of its first nodes. A node that joins a group
  // has none, and waits until it is added. A node that has been in a group goes by its files.
  ConfState first_members;
  // A snapshot is made whenever entries of so many bytes have been applied, or of the last
  // snapshot's size, if that is more. So all snapshots together take about as much writing as the
  // log, however large the state grows, and the files up to six times as much space as the state.
  // From 4 MiB on, a node's first snapshot comes earlier, so that the nodes do not all start at
  // once.
  uint64_t snapshot_bytes = 16 << 20;
  // Snapshots are sent in pieces of so many bytes, at least 1: up to 16 at a time, as far as the
  // link is fast enough. Other messages may have to wait behind one.
  size_t snapshot_piece_bytes = 256 << 10;
  // A snapshot that is written in parts grows by so many bytes per tick at least, and by four times
  // as many while nothing is applied; by less only if writers would suffer. At least 1.
  size_t snapshot_tick_bytes = 1 << 20;
  // For a follower that is behind, a leader keeps so many bytes of the log, or three times the
  // last snapshot's size, if that is more; with 0, none. The default is 16 times snapshot_bytes.
  std::optional<uint64_t> catch_up_bytes = std::nullopt;
  // If that is not enough, a leader holds proposals back, each for up to two election timeouts; see
  // catch_up.h. Then a proposal need not be in the log when Propose returns, and is lost if the
  // leadership moves first.
  bool slow_writers = false;
};

class Replica {
 public:
  // Starts a node from its directory, which is created if need be. The state is then that of its
  // latest snapshot; Work applies what was committed since. The options are copied, and the
  // other objects must outlive the replica. PosixEnv() is the Env of real files.
  // Errors: as DurableStorage::Open, also kInvalidConfig if the options contradict each other, and
  // those of Application::Restore.
  static Status Open(Env* env, const std::string& directory, const ReplicaOptions& options,
                     Application* application, RandomSource* random, Logger* logger,
                     std::unique_ptr<Replica>* replica);

  void Tick();
  // Takes a message from another node. Errors: as Node::Step; nothing has changed then.
  Status Receive(const Message& message);
  // Proposes an entry for the log; see Node::Propose. One without data is never applied. Errors:
  // also kNoSpace.
  Status Propose(Bytes data);
  // Proposes all that clients asked for since the last call of Work; see Node::ProposeBatch.
  // REQUIRES: not empty.
  Status ProposeBatch(std::span<const Bytes> batch);
  Status ProposeMembershipChange(const MembershipChange& change);
  // As Node::ReportUnreachable; writers no longer wait for that node to catch up.
  void ReportUnreachable(NodeId node);
  // Asks for Application::Read with this context. It may never come; ask again after a while.
  void ReadIndex(Bytes context) { node_->ReadIndex(std::move(context)); }

  // Lets the next call of Work make a snapshot, or begin it, if anything was applied since the last
  // one. Does nothing while one is being made.
  void RequestSnapshot() { snapshot_due_ |= saver_ == nullptr; }

  // Does all the work at hand. After an error the replica can do nothing more, and its owner starts
  // it again or reports it: see DurableStorage.
  Status Work();
  // Whether the next call of Work has something to do that waits for nothing: a part of a snapshot.
  bool HasWork() const { return saver_ != nullptr && pace_.MayWrite(); }

  // Whether entries wait for space on the disk.
  bool disk_full() const { return disk_full_; }
  // The last entry in the state.
  const LogPosition& applied() const { return applied_; }
  // The last entry in the latest snapshot.
  Index snapshot_index() const { return storage_->snapshot().index; }
  // Whether this leader slows the writers for a follower, and how many bytes it holds back.
  bool slows_writers() const { return catch_up_->SlowsWriters(); }
  uint64_t held_bytes() const { return held_.bytes(); }
  // Whether a snapshot is being made in parts.
  bool is_saving() const { return saver_ != nullptr; }
  // Opens the latest snapshot, which stays readable when a newer one replaces it. Errors: as
  // DurableStorage::OpenSnapshot.
  Status OpenSnapshot(std::unique_ptr<SnapshotReader>* reader) const {
    return storage_->OpenSnapshot(reader);
  }
  // For leadership, reports of the network and status. The replica handles the node's Ready.
  Node* node() { return node_.get(); }

 private:
  // The space of deleted data returns with a new segment and two snapshots that come after it.
  struct Reclaiming {
    // The next snapshot has to reach this entry.
    Index wanted;
    int snapshots_left = 2;
    uint64_t patience_ticks = 0;
  };

  Replica(const ReplicaOptions& options, Application* application, RandomSource* random);
  // Installs the latest snapshot in the state machine.
  Status Restore();
  // Makes another node the leader if this one holds up the group.
  void HandOver();
  void TickSenders();
  // The bound of catch_up_bytes.
  uint64_t CatchUpBound() const;
  bool HoldsProposals() const { return !held_.empty() || catch_up_->SlowsWriters(); }
  Status Hold(NodeId proposer, std::vector<Bytes> batch);
  // Appends those that are held, or as many as it is time for.
  void ReleaseProposals(bool all);
  Status ReceivePieces();
  void SendPieces();
  void Distribute(const Ready& ready);
  Status Write();
  // While entries wait for space: elections need none.
  Status WriteVotes();
  // Forgets answers that wait for space and will be asked for again, or they would fill the memory.
  void ForgetAnswers();
  void Apply();
  void Deliver(const std::vector<Message>& responses);
  void AnswerReads();
  Status Reclaim();
  Status BeginSnapshot();
  // Writes the next part, and all there is to do after the last one.
  Status ContinueSnapshot();
  Status EndSnapshot(Status status);
  // Gives up the snapshot that is being made.
  void DropSnapshot();

  const uint64_t catch_up_bytes_;
  const size_t snapshot_piece_bytes_;
  Application* const application_;
  std::unique_ptr<DurableStorage> storage_;
  std::unique_ptr<Node> node_;
  // Snapshots on their way to followers, and from the leader; kSnap messages that wait for Work.
  CatchUp::Senders senders_;
  std::optional<SnapshotReceiver> receiver_;
  std::vector<Message> pieces_;
  std::optional<CatchUp> catch_up_;
  HeldProposals held_;
  Term held_term_;
  uint64_t now_ticks_ = 0;
  // Storage work of the node, oldest first.
  std::deque<Message> writes_;
  std::deque<Message> applies_;
  bool disk_full_ = false;
  // Whether a tick has passed since the last write.
  bool retry_due_ = false;
  // How many ticks have passed since then, up to those that count.
  int quiet_ticks_ = 0;
  std::vector<ReadState> reads_;
  LogPosition applied_;
  // In force after the last applied entry.
  ConfState membership_;
  // Whether the log has yet to say that a membership change is committed.
  bool membership_changed_ = false;
  SnapshotSchedule schedule_;
  std::optional<Reclaiming> reclaiming_;
  uint64_t next_nudge_ticks_ = 0;
  bool snapshot_due_ = false;
  int snapshot_pause_ticks_ = 0;
  // The snapshot that is being made in parts, if there is one.
  std::unique_ptr<SnapshotWriter> writer_;
  std::unique_ptr<StateSaver> saver_;
  SnapshotPace pace_;
};

}  // namespace raft

#endif  // RAFT_STORAGE_REPLICA_H_
