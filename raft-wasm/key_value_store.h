// KeyValueStore: the state machine of the node program: keys and values, and the sessions by which
// a command that a client sends again is still applied once (Raft thesis section 6.3).
//
// A client opens a session, which is named by the index of the entry that opened it, and numbers
// its commands from 1. It sends the next one when it knows the result of the last. A session that
// has not been used for the session timeout ends when another is opened; its client then cannot
// know whether its last command was applied. Time is what the proposers' clocks said, and never
// goes back.
//
// Everything follows from the commands alone, so that all nodes hold the same.
#ifndef RAFT_WASM_KEY_VALUE_STORE_H_
#define RAFT_WASM_KEY_VALUE_STORE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "raft-core/bytes.h"
#include "raft-core/status.h"
#include "raft-core/types.h"
#include "raft-storage/snapshot_file.h"
#include "raft-storage/state_saver.h"

namespace raft {

struct Command {
  enum class Kind : uint8_t {
    // The value is the client's own name for the request.
    kOpenSession,
    kPut,
    kAppend,
    // Puts the value if the present one is `expected`.
    kCompareAndSet,
  };

  Kind kind = Kind::kPut;
  Index session;
  // The number of the command in its session.
  uint64_t sequence = 0;
  // The proposer's clock, in milliseconds since any moment.
  uint64_t time_ms = 0;
  std::string key;
  std::string value;
  std::string expected;
  friend bool operator==(const Command&, const Command&) = default;
};

// The data of the command's log entry.
Bytes EncodeCommand(const Command& command);
// Errors: kMalformed.
Status DecodeCommand(std::string_view data, Command* command);

enum class CommandResult : uint8_t {
  kDone,
  // A compare-and-set found another value.
  kNotEqual,
  // The session has ended or never was.
  kNoSession,
  // The client has gone on to later commands, or does not number them.
  kOutdated,
};

class KeyValueStore {
 public:
  explicit KeyValueStore(uint64_t session_timeout_ms) : session_timeout_ms_(session_timeout_ms) {}

  // Applies the command of the entry at `index`.
  CommandResult Apply(Index index, const Command& command);
  // A key without value has the empty one.
  std::string_view Get(const std::string& key) const;
  // The size of all values together.
  uint64_t bytes() const { return bytes_; }

  // The whole state; the same text for the same state.
  std::string Encode() const;
  // Writes the encoded state as it is now into a snapshot, in parts of so many bytes, whatever is
  // applied meanwhile. REQUIRES: the store outlives it.
  std::unique_ptr<StateSaver> BeginSave(size_t part_bytes, SnapshotWriter* writer) const;
  // Replaces the state by an encoded one, or by that of a new store if `encoded` is empty. Errors:
  // kCorruption; nothing has changed then.
  Status Decode(std::string_view encoded);

 private:
  struct Session {
    uint64_t sequence = 0;
    // Of the last command. Before the first one it is what a command without number gets.
    CommandResult result = CommandResult::kOutdated;
    uint64_t used_ms = 0;
  };

  CommandResult Execute(const Command& command);

  const uint64_t session_timeout_ms_;
  uint64_t time_ms_ = 0;
  std::map<Index, Session> sessions_;
  std::map<std::string, std::string, std::less<>> values_;
  uint64_t bytes_ = 0;
};

}  // namespace raft

#endif  // RAFT_WASM_KEY_VALUE_STORE_H_
