// Snapshots on their way from a leader to a follower, piece by piece, so that neither has to hold a
// state in memory:
//
//   kSnap, offset 0, few data  →  begins a file
//                              ←  kSnapResp, offset: how many bytes have arrived
//   kSnap, offset n, data      →  appended
//   kSnap, offset m, data      →  …
//                              ←  …
//   kSnap, offset z, no data   →  that was all: the file is durable, and Raft installs the snapshot
//
// As many pieces are under way as the link carries without delaying heartbeats. Any may be lost,
// repeated or late: a receiver writes only what follows on what it has. A sender that gets no
// further sends a small piece again, and the answer to that tells where to go on. A receiver that
// was started again has nothing, and the sender gives up.
//
// Equal states of different nodes need not be equal in bytes. So the pieces of one stream are those
// of one snapshot sent in one term, which has one leader.
#ifndef RAFT_STORAGE_SNAPSHOT_STREAM_H_
#define RAFT_STORAGE_SNAPSHOT_STREAM_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "raft-core/config.h"
#include "raft-core/message.h"
#include "raft-core/send_window.h"
#include "raft-storage/durable_storage.h"

namespace raft {

// No more pieces of a snapshot are under way.
inline constexpr size_t kMaxPiecesInFlight = 16;

class SnapshotSender {
 public:
  // `message` is the kSnap message that Raft wants to send; its snapshot has no data. The storage
  // is borrowed. With adaptive flow control, pieces are smaller if the link is slow.
  SnapshotSender(Message message, size_t piece_bytes, const DurableStorage* storage,
                 const Config& config = {})
      : message_(std::move(message)),
        piece_bytes_(piece_bytes),
        storage_(storage),
        election_ticks_(config.election_ticks),
        adapts_pieces_(config.adaptive_flow_control),
        window_(static_cast<uint64_t>(config.election_ticks)) {}

  // The snapshot's index.
  Index index() const { return message_.snapshot->index; }
  // How many bytes have arrived.
  uint64_t arrived() const { return arrived_; }
  // Whether the sender is of no use any more.
  bool has_failed() const { return failed_; }
  // Whether there is a piece to send.
  bool IsDue() const;
  // Sets *piece to the next piece. Errors: kSnapshotOutOfDate if the storage has a newer snapshot;
  // as SnapshotReader. The sender has failed then.
  Status Next(Message* piece);
  // Takes a kSnapResp message from the follower.
  void Take(const Message& answer);
  // A tick has passed. Returns how many have since more of the snapshot arrived.
  int Tick();

 private:
  struct Sent {
    uint64_t end = 0;
    uint64_t ticks = 0;
    // The bytes that were under way then, its own included.
    uint64_t flight_bytes = 0;
  };

  // Fills the buffer from what has arrived up to `end`, or to the end of the state.
  Status Read(uint64_t end);

  const Message message_;
  const size_t piece_bytes_;
  const DurableStorage* const storage_;
  const int election_ticks_;
  const bool adapts_pieces_;
  SendWindow window_;
  std::unique_ptr<SnapshotReader> reader_;
  // Part of the state, from buffer_offset_ on.
  std::string buffer_;
  uint64_t buffer_offset_ = 0;
  bool is_read_ = false;
  uint64_t arrived_ = 0;
  // The pieces under way, oldest first.
  std::deque<Sent> sent_;
  // Whether to ask how much has arrived.
  bool asks_ = true;
  // Whether that was asked, and nothing has arrived since.
  bool has_asked_ = false;
  bool failed_ = false;
  uint64_t now_ticks_ = 0;
  int idle_ticks_ = 0;
};

class SnapshotReceiver {
 public:
  // The storage is borrowed.
  explicit SnapshotReceiver(DurableStorage* storage) : storage_(storage) {}

  // Takes a kSnap message. If it was the last of its snapshot, that is durable now, *complete is
  // true, and the message is to be stepped into the node. If not, *answer is what to send to the
  // leader. Errors: those of SnapshotWriter; after kNoSpace the receiver begins again.
  Status Take(const Message& piece, Message* answer, bool* complete);
  // Gives up a snapshot that holds no more than what is applied already, or whose leader is of an
  // older term than this node's and so will never finish it.
  void GiveUp(Term term, Index applied);

 private:
  // The leader's term, and the snapshot's index. Later ones take over from earlier ones.
  using Stream = std::pair<Term, Index>;

  // Writes what follows on what has arrived.
  Status Write(uint64_t offset, const Bytes& data);
  void Drop();

  DurableStorage* const storage_;
  // Null if nothing is being received.
  std::unique_ptr<SnapshotWriter> writer_;
  Stream stream_;
  // How many bytes of the state have arrived.
  uint64_t size_ = 0;
  // Pieces that have overtaken others, by their offsets.
  std::map<uint64_t, Bytes> early_;
};

}  // namespace raft

#endif  // RAFT_STORAGE_SNAPSHOT_STREAM_H_
