// Call: one command at work on the keys. Commands see nothing else, so they do the same on every
// node.
#ifndef RAFT_WASM_REDIS_CALL_H_
#define RAFT_WASM_REDIS_CALL_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raft-wasm/redis/keyspace.h"
#include "raft-wasm/redis/numbers.h"
#include "raft-wasm/redis/reply.h"
#include "raft-wasm/redis/request.h"
#include "raft-wasm/redis/sessions.h"
#include "raft-wasm/redis/text.h"

namespace redis {

// The longest reply to a command that takes nothing away, and to a transaction of such.
inline constexpr size_t kMaxReplySize = 4 * kMaxStringSize;

inline constexpr std::string_view kSyntaxError = "ERR syntax error";
inline constexpr std::string_view kNotAnInteger = "ERR value is not an integer or out of range";
inline constexpr std::string_view kNotAFloat = "ERR value is not a valid float";
inline constexpr std::string_view kOverflow = "ERR increment or decrement would overflow";
inline constexpr std::string_view kInfinite = "ERR increment would produce NaN or Infinity";
inline constexpr std::string_view kWrongType =
    "WRONGTYPE Operation against a key holding the wrong kind of value";
inline constexpr std::string_view kOutOfMemory =
    "OOM command not allowed when used memory > 'maxmemory'.";
inline constexpr std::string_view kTooLong =
    "ERR string exceeds maximum allowed size (proto-max-bulk-len)";

// Bounds the replies of one entry that hold data which it removes. Such a reply cannot be left out,
// so the command fails instead, and the bounds are the same on all nodes.
struct Removals {
  uint64_t most_at_once = 0;
  // No further command may remove and return anything once `bytes` is above this.
  uint64_t enough = 0;
  uint64_t bytes = 0;
};

struct Call {
  // The command's name and its arguments.
  std::span<const std::string_view> arguments;
  Keyspace* keys = nullptr;
  Sessions* sessions = nullptr;
  ReplyWriter* reply = nullptr;
  // The time at which the command takes effect.
  uint64_t now_ms = 0;
  // The index of the entry, for a write.
  uint64_t index = 0;
  // A number that is different each time and the same on all nodes.
  uint64_t random = 0;
  // The node's memory limit, for CONFIG GET.
  uint64_t max_memory = 0;
  // Null: there are no bounds.
  Removals* removals = nullptr;
  // What WATCH found.
  std::vector<WatchedKey>* watched = nullptr;

  size_t size() const { return arguments.size(); }
  std::string_view operator[](size_t i) const { return arguments[i]; }
  // Whether the argument is this option.
  bool Is(size_t i, std::string_view option) const {
    return EqualIgnoringCase(arguments[i], option);
  }
  // The argument as a number. Without value, the error has been answered.
  std::optional<int64_t> Integer(size_t i) const {
    const std::optional<int64_t> value = ParseInteger(arguments[i]);
    if (!value.has_value()) reply->Error(kNotAnInteger);
    return value;
  }

  // Answers with the string, or null where there is none.
  void ReplyWith(const std::string* value) const {
    if (value == nullptr) {
      reply->Null();
    } else {
      reply->BulkString(*value);
    }
  }

  // Whether the argument names the only database, 0. If not, the error has been answered.
  bool IsDatabase(size_t i) const;
  // Whether the command may remove so many bytes and return them. If not, the error has been
  // answered.
  bool MayTake(uint64_t bytes) const;

  const Keyspace::Entry* Find(std::string_view key) const { return keys->Find(key, now_ms); }
  // Finds the value of a key that has to be of this type: std::string, Fields or List. *value is
  // null if there is no key. False if it is of another type, which has been answered.
  template <typename T>
  bool Get(std::string_view key, const T** value) const {
    const Keyspace::Entry* const entry = Find(key);
    *value = entry == nullptr ? nullptr : As<T>(entry->second.value);
    if (entry == nullptr || *value != nullptr) return true;
    reply->Error(kWrongType);
    return false;
  }

  // Gives a key a value, and the time at which it expires.
  void Set(std::string_view key, Value value, uint64_t expires_ms = kNever) const {
    Keyspace::Entry* const entry = Change(key);
    keys->SetValue(entry, std::move(value));
    keys->Expire(entry, expires_ms);
  }
  // Begins a change of a key, which those who watch it will notice. A key that is not there is
  // made, with an empty string.
  Keyspace::Entry* Change(std::string_view key) const { return keys->Obtain(key, now_ms, index); }
  Keyspace::Entry* Change(const Keyspace::Entry* entry) const { return keys->Change(entry, index); }
  // The same for a key that has this type, Fields or List, or is not there yet.
  template <typename T>
  Keyspace::Entry* Obtain(std::string_view key) const {
    Keyspace::Entry* const entry = Change(key);
    if (As<T>(entry->second.value) == nullptr) keys->SetValue(entry, std::make_unique<T>());
    return entry;
  }
};

}  // namespace redis

#endif  // RAFT_WASM_REDIS_CALL_H_
