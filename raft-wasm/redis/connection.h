// Connection: one client's connection, without its socket and without the state machine. It reads
// requests, answers those that need nothing else, and tells the node what to do about the others:
//
//   connection.Receive(bytes);
//   while ((action = connection.Next(time)).kind != Action::Kind::kNone) …
//   send connection.output(), and tell Sent how much of it has left
//
// Next is worth calling again after Receive, Complete and Sent. Replies leave in the order of the
// requests, in whatever order Complete brings them. A pipeline of writes becomes as many actions at
// once; what it reads in between goes through the log with them, so that it sees them and nothing
// later. Otherwise a read is one action, with the reads that follow it, and the connection waits
// for it. If their replies are long, it becomes several, each when the client has taken the replies
// before it.
//
// A client that does not read its replies is not read from: see WantsInput. Replies to what is in
// the log already have to be taken all the same, so there is a limit to them, as Redis has one.
#ifndef RAFT_WASM_REDIS_CONNECTION_H_
#define RAFT_WASM_REDIS_CONNECTION_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "raft-wasm/redis/command.h"
#include "raft-wasm/redis/connection_queue.h"
#include "raft-wasm/redis/database.h"
#include "raft-wasm/redis/reply.h"
#include "raft-wasm/redis/request.h"
#include "raft-wasm/redis/resp.h"

namespace redis {

class Connection;

inline constexpr size_t kMaxEntryBytes = size_t{64} << 20;

// What the connections of a node share.
struct ConnectionContext {
  // Notes that a value of this size may exist.
  void ExpectReply(uint64_t bytes) {
    const auto possible = static_cast<size_t>(std::min<uint64_t>(bytes, max_single_reply_bytes));
    expected_reply_bytes = std::max(expected_reply_bytes, possible);
  }

  // The limit for a request that is above max_entry_bytes.
  size_t RaiseEntryLimit() {
    if (on_large_entry) on_large_entry();
    return max_entry_bytes;
  }
  bool AllowsEntry(size_t bytes) { return bytes <= max_entry_bytes || bytes <= RaiseEntryLimit(); }

  // As the Database's.
  uint64_t origin = 0;
  // The last that was given out.
  uint64_t ticket = 0;
  uint64_t connection_id = 0;
  // Commands that have arrived on all connections.
  uint64_t commands = 0;
  // Larger requests and entries are refused.
  size_t max_entry_bytes = kMaxEntryBytes;
  // Called before that, and may raise the limit.
  std::function<void()> on_large_entry = {};
  // A client that has more than this to read while it waits for other replies is disconnected.
  size_t max_reply_bytes = size_t{512} << 20;
  // The limit for one reply, and for the keys that one client watches.
  size_t max_single_reply_bytes = kMaxReplySize;
  // A reply from the log cannot wait for memory, and its size is unknown before. This much is set
  // aside for each that may hold values. It rises with large values, and falls with small replies.
  size_t expected_reply_bytes = 0;
  // The limit that CONFIG GET reports.
  uint64_t max_memory = 0;
  // The password of the user "default"; empty: none.
  std::string password;
  // All open connections by id, for CLIENT LIST. Each adds and removes itself.
  std::map<uint64_t, const Connection*> connections;
};

// What CLIENT INFO shows about the socket of a connection.
struct SocketInfo {
  std::string remote_address;
  std::string local_address;
  int fd = -1;
  // Milliseconds since 1970.
  uint64_t accepted_ms = 0;
};

// What a node has to do for a client.
struct Action {
  enum class Kind {
    kNone,
    // Give `data` to Database::Read as soon as the state is recent enough, or at once if `stale`.
    kRead,
    // Propose `data` as a log entry. Entries have to be proposed in the order of their tickets,
    // those of all connections together.
    kWrite,
    // Answer `arguments` in `protocol`: INFO, ROLE, WAIT or a command that begins with RAFT.
    kNode,
    // Send what output() holds, and close.
    kClose,
  };

  Kind kind = Kind::kNone;
  // For Complete.
  uint64_t ticket = 0;
  std::string data;
  bool stale = false;
  // Whether the write may add far more to the state than its own size.
  bool amplifies = false;
  Arguments arguments;
  Protocol protocol = Protocol::kResp2;
};

class Connection {
 public:
  // `context` is borrowed.
  explicit Connection(ConnectionContext* context, SocketInfo socket = {});
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  // Whether to read from the client.
  bool WantsInput() const;
  void Receive(std::string_view bytes) {
    input_.Append(bytes);
    lacks_input_ = false;
  }
  // The next thing to do. The time is in milliseconds since 1970, and becomes that of entries.
  // `room` is how much more memory the connection may take. One request can exceed it.
  Action Next(uint64_t time_ms, size_t room = SIZE_MAX);
  // The room that the last call of Next would have needed to go on, or 0.
  size_t need() const { return need_; }
  // How much input has its memory already.
  size_t expected_input() const { return input_.expected(); }
  // The memory that the connection holds or has set aside, besides its own size.
  size_t memory() const;
  bool has_queued_commands() const { return in_transaction_ && !transaction_.broken; }
  // The outcome of an action, once. Others than this connection's are ignored.
  void Complete(uint64_t ticket, Result result);

  // The next part of the replies that the client has not been sent.
  std::string_view output() const { return std::string_view(output_).substr(sent_); }
  size_t unsent_bytes() const { return output().size() + later_bytes_; }
  void Sent(size_t bytes);

  uint64_t id() const { return id_; }

 private:
  // A reply that waits for its turn.
  struct Slot {
    // Of its action; the same as before it if it needs none.
    uint64_t ticket = 0;
    // How many requests its action has yet to answer.
    size_t requests = 1;
    // Whether it is a read that goes through the log.
    bool reads = false;
    bool complete = false;
    // The memory that is set aside for the reply.
    size_t expected_bytes = 0;
    std::string reply;
  };
  // The number of a command in a client's session; 0 if it has none.
  struct Once {
    uint64_t session = 0;
    uint64_t sequence = 0;
  };
  struct Transaction {
    // As in an entry.
    std::string commands;
    size_t size = 0;
    bool writes = false;
    bool amplifies = false;
    // How many of the commands may reply with values.
    size_t value_replies = 0;
    // A command was refused.
    bool broken = false;
  };

  // Whether the client has to read before it is served again.
  bool IsBehind() const;
  // Takes the next request off the input, unless there is one already.
  bool Parse();
  // Acts on the request at hand, which stays if it has to wait. What can be answered here is.
  Action Handle(uint64_t time_ms, size_t room);
  // The memory to set aside if the request at hand goes through the log.
  size_t ExpectedReply(const Command& command) const;
  // Whether the keys of the WATCH at hand are too many.
  bool WatchesTooMuch() const;
  // Takes what RAFT.ONCE adds to a command off the request.
  bool TakeOnce();
  // Finds the command. Null if there is none for this request, which has been answered.
  const Command* Check();
  void Enqueue(const Command& command);
  Action Execute(uint64_t time_ms, size_t expected_bytes);
  Action Read(uint64_t time_ms);
  // Reads what the last action has left out.
  Action ReadOn();
  Action Write(std::string data, bool amplifies, size_t expected_bytes);
  void DropRequest();
  // Executes a command that needs no state.
  void ExecuteHere(const Command& command, uint64_t time_ms);
  // Begins an action: gives it a ticket, and its reply a place.
  Action Issue(Action::Kind kind);
  void RefuseSize();
  RequestHeader Header(uint64_t time_ms) const;

  void HandleConnectionCommand(const Command& command);
  void Hello();
  void Client();
  void SetLibraryInfo();
  void ListClients();
  // The connection's line in CLIENT INFO and CLIENT LIST.
  std::string Describe(uint64_t time_ms) const;
  void Authenticate();
  // False if the credentials are wrong, which has been answered.
  bool LogIn(std::string_view user, std::string_view password);
  // False if it is no name, which has been answered.
  bool SetName(std::string_view name);
  void Unwatch();
  void Reset();

  ReplyWriter Reply() { return ReplyWriter(protocol_, &answer_); }
  void Error(std::string_view text) { Reply().Error(text); }
  // Puts what was answered here in its place among the replies.
  void Deliver();
  // Adds to the output.
  void Emit(std::string&& reply);
  // Hands out the replies whose turn it is.
  void Release();
  // Ends the connection, whatever still waits.
  void GiveUp();

  ConnectionContext* const context_;
  const uint64_t id_;
  const SocketInfo socket_;
  RequestParser input_;
  // The time and the name of the latest command, and its subcommand if it is CLIENT.
  uint64_t active_ms_ = socket_.accepted_ms;
  std::string_view last_command_ = "NULL";
  std::string last_subcommand_;
  // The request at hand; empty if there is none.
  Arguments request_;
  Once once_;
  // Its memory, while it waits.
  size_t request_bytes_ = 0;
  // Whether all input has been parsed.
  bool lacks_input_ = true;
  size_t need_ = 0;
  // The answer to it, if it is given here.
  std::string answer_;
  // Oldest first; the first is never complete.
  Queue<Slot> slots_;
  // How many of them are reads that go through the log.
  size_t logged_reads_ = 0;
  // How long the replies in them are.
  size_t held_bytes_ = 0;
  // The sum of their expected_bytes.
  size_t expected_bytes_ = 0;
  std::string output_;
  // How much of it was sent.
  size_t sent_ = 0;
  // The output after it, and its size. Joining long replies would copy them again and again.
  std::list<std::string> later_output_;
  size_t later_bytes_ = 0;
  // Nothing goes on before the last action is complete.
  bool waiting_ = false;
  // What that has left out, until the client has taken the replies to the rest.
  std::string unread_;
  bool closing_ = false;

  // What RESET sets back.
  bool authenticated_;
  Protocol protocol_ = Protocol::kResp2;
  std::string name_;
  std::string library_name_;
  std::string library_version_;
  bool stale_ = false;
  bool in_transaction_ = false;
  Transaction transaction_;
  // Each key as it was when it was watched first.
  std::map<std::string, uint64_t> watched_;
  size_t watched_bytes_ = 0;
};

}  // namespace redis

#endif  // RAFT_WASM_REDIS_CONNECTION_H_
