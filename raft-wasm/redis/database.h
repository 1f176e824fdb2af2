// Database: the replicated state machine behind the Redis protocol. Everything in it follows from
// the log entries alone, so all nodes that have applied the same entries hold the same.
//
// Time is what the entries say, and never goes back. A read may be later than the last entry, and
// does not see the keys that have expired since.
#ifndef RAFT_WASM_REDIS_DATABASE_H_
#define RAFT_WASM_REDIS_DATABASE_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raft-core/status.h"
#include "raft-core/types.h"
#include "raft-storage/snapshot_file.h"
#include "raft-storage/state_saver.h"
#include "raft-wasm/redis/call.h"
#include "raft-wasm/redis/command.h"
#include "raft-wasm/redis/keyspace.h"
#include "raft-wasm/redis/memory_limits.h"
#include "raft-wasm/redis/request.h"
#include "raft-wasm/redis/sessions.h"
#include "raft-wasm/redis/snapshot.h"

namespace redis {

// What a request has led to, for Connection::Complete.
struct Result {
  // In the version of the protocol that the client speaks.
  std::string reply;
  std::vector<WatchedKey> watched;
  // In place of a reply: why nothing was executed. Each request of the action is answered with it.
  std::string error = {};
  // Reads that were left out, since the reply is long enough without them: the data of another
  // read, and how many they are.
  std::string rest = {};
  size_t rest_size = 0;
};

// The outcome of an entry that this node has proposed.
struct Applied {
  // As in the Action that the entry came from; 0 if another node has proposed it.
  uint64_t ticket = 0;
  Result result;
};

class Database {
 public:
  // `origin` names this run of this node among all that ever write: a random number.
  explicit Database(uint64_t origin) : origin_(origin) {}

  // Applies the entry at `index`. If the node has proposed it, *applied tells the outcome; of its
  // proposals with lower tickets none will be applied any more. The outcome may come twice, if the
  // entry is in the log twice.
  // Errors: kMalformed for an entry that no version has written: it changes nothing on any node;
  // kInvalidConfig for one of a newer version. The node must not go on then, or it would differ
  // from the others.
  raft::Status Apply(raft::Index index, std::string_view data, Applied* applied);

  // Executes the commands of a read at the given time, in milliseconds since 1970. Unless they are
  // a transaction, it may leave some out: see Result.
  // If `room` is less than the bound for replies, it also leaves out the first command whose reply
  // does not fit in `room`, and those after it. Of a transaction it then leaves out all, as one.
  Result Read(uint64_t time_ms, std::string_view data, size_t room = ReplyWriter::kNoLimit);

  // What the node keeps in the replicated state for itself, such as the addresses of members. It
  // may change only as entries are applied.
  const std::string& node_data() const { return node_data_; }
  void set_node_data(std::string data) { node_data_ = std::move(data); }

  // The node's own limit, which CONFIG GET reports. The reply to a write may take half of it, or
  // one string if that is more. It is not a part of the state. It never cuts a reply with removed
  // data.
  void set_max_memory(uint64_t bytes) { max_memory_ = bytes; }

  // Bounds the reply to one read or entry: a command that only reads gets an error in place of a
  // longer one. It is not a part of the state, and does not affect what sessions store.
  void set_max_reply_bytes(size_t bytes) { max_reply_bytes_ = std::min(bytes, kMaxReplySize); }
  // Asked for a higher bound when a read passes that one, or a transaction has passed it before a
  // write. So much memory is then taken in one piece.
  void set_raise_reply_limit(std::function<size_t()> raise) {
    raise_reply_limit_ = std::move(raise);
  }

  // The table that an entry from EncodeMemoryLimits has set. Apply gives no ticket for that entry.
  const MemoryLimits& memory_limits() const { return memory_limits_; }
  // The limit in force for used_bytes(); 0: none.
  uint64_t memory_limit() const { return memory_limit_; }
  // To be called at each membership change, with all members. Drops the limits of other nodes. If a
  // member is not in the table, it clears the table: that node may be unable to read one.
  void KeepLimitsOf(std::span<const uint64_t> members);
  // The size of the keys and sessions, by a formula that gives the same on all nodes. It includes
  // expired keys until they are freed, which happens before any command is refused.
  uint64_t used_bytes() const { return keys_.bytes() + sessions_.bytes(); }
  // An upper bound of what the entry would add to used_bytes() if it were applied now; 0 if it
  // cannot add anything. A reply that a session stores does not count. *depends_on_state: whether
  // entries before it could raise that bound.
  uint64_t MostGrowth(std::string_view entry_data, bool* depends_on_state);
  // Frees a little of what has been deleted or has expired. True if more is left.
  bool Tidy();

  // Writes the state, piece by piece.
  void Write(StateSink* sink) const;
  // What writes the state as it is now to a snapshot, in parts, whatever is applied meanwhile. It
  // must outlive neither the database nor the writer, and there can be only one.
  std::unique_ptr<raft::StateSaver> BeginSave(raft::SnapshotWriter* writer);
  // Writes all of it at once. Errors: those of the writer.
  raft::Status Save(raft::SnapshotWriter* writer);
  // Replaces the state by that of a snapshot; an empty one is the state of a new group. Whatever
  // this node has proposed and waits for may be in it: Apply would not tell. Errors: those of the
  // reader; kCorruption; kInvalidConfig for a newer version. The database is empty then.
  raft::Status Restore(raft::SnapshotReader* reader);
  // A number that is the same for the same state, and for others most likely is not. Takes reading
  // all of it.
  uint64_t Hash() const;

  // How many keys there are.
  size_t size() const { return keys_.Count(time_ms_); }
  // How many of them expire.
  size_t expiring() const { return keys_.CountExpiring(time_ms_); }
  // Whether an entry of this time would free keys that have expired.
  bool HasExpired(uint64_t time_ms) const { return keys_.HasExpired(time_ms); }

 private:
  // Where the replies to a request go, and how long they may be together.
  struct Replies {
    // Null if nobody will read them.
    std::string* text = nullptr;
    std::vector<WatchedKey>* watched = nullptr;
    // For reads, and for writes, whose replies cannot be asked for again.
    size_t limit = ReplyWriter::kNoLimit;
    size_t limit_for_writes = ReplyWriter::kNoLimit;
    // What happens to a reply that is too long.
    enum class Excess {
      // An error replaces it.
      kReplace,
      // The same, by the rules of 0.4.0, which are a part of what a session stores without a limit.
      kReplaceStrings,
      // All replies are dropped, but the commands go on.
      kDropAll,
      // Its command and those after it are left for later.
      kDefer,
    } excess = Excess::kReplace;
    bool was_cut = false;
    // How many errors begin beyond `limit`.
    size_t excess_errors = 0;
    // The commands that were left for later, and how many they are.
    std::string_view rest = {};
    size_t rest_size = 0;
  };

  // The bounds for replies that only this node builds.
  Replies LocalReplies(Result* result) const;
  // Whether the watched keys of request_ have not changed.
  bool IsUnchanged(uint64_t now_ms) const;
  // Whether request_ may be executed under the memory limit.
  bool Admit();
  // Whether the state may grow by so much. Frees expired keys as needed.
  bool HasRoomFor(uint64_t bytes);
  // Executes the commands of request_; `index` is 0 for a read.
  void Execute(uint64_t index, uint64_t now_ms, Replies* replies);
  // Executes one of them. False if its reply was cut.
  bool ExecuteCommand(Call* call, Replies* replies);
  // Makes room for longer replies, after the first `kept` bytes. False if there is no more.
  bool RaiseLimit(size_t kept, Replies* replies) const;
  // The limit for all replies so far, including the one to this write.
  size_t LimitForWrite(const Command& command, const Replies& replies) const;
  // Executes request_ within its session. `result` is null if nobody will read it.
  void ExecuteInSession(uint64_t index, Result* result);
  // Answers a command that the session has executed before.
  void Repeat(const Session& session, std::string* reply) const;
  // Writes all but the keys.
  void WriteHead(StateSink* sink) const;
  void ReadState(uint64_t format, StateSource* source);
  void SetLimits(MemoryLimits limits);
  void Clear();

  const uint64_t origin_;
  uint64_t max_memory_ = 0;
  size_t max_reply_bytes_ = kMaxReplySize;
  std::function<size_t()> raise_reply_limit_;
  MemoryLimits memory_limits_;
  uint64_t memory_limit_ = 0;
  uint64_t time_ms_ = 0;
  Keyspace keys_;
  Sessions sessions_;
  // Time says nothing about them: one clock that is ahead would have all forgotten, and entries
  // that are in the log twice applied again.
  Origins origins_{kMaxOrigins, kNever};
  std::string node_data_;
  // The request at hand. It is a member only to keep its memory.
  Request request_;
  // Makes the random choices of reads differ.
  uint64_t reads_ = 0;
};

}  // namespace redis

#endif  // RAFT_WASM_REDIS_DATABASE_H_
