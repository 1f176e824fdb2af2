// What a connection asks of the state machine, as the data of a log entry. Reads have the same
// form, though they do not enter the log. The format is in docs/internals/raftd-formats.md.
#ifndef RAFT_WASM_REDIS_REQUEST_H_
#define RAFT_WASM_REDIS_REQUEST_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "raft-core/status.h"
#include "raft-wasm/redis/reply.h"

namespace redis {

// A key that a transaction depends on, and the index of the entry that changed it last; 0 if there
// is no such key.
struct WatchedKey {
  std::string key;
  uint64_t version = 0;
  friend bool operator==(const WatchedKey&, const WatchedKey&) = default;
};

// The latest moment there is, so that one can be added to another.
inline constexpr uint64_t kMaxTimeMs = uint64_t{1} << 62;

struct RequestHeader {
  Protocol protocol = Protocol::kResp2;
  // Whether the commands are executed only if no watched key has changed, and their replies are one
  // array.
  bool transaction = false;
  // Who proposed it, and under which number: those of one origin grow. See Database::Apply.
  uint64_t origin = 0;
  uint64_t ticket = 0;
  // The proposer's clock, in milliseconds since 1970.
  uint64_t time_ms = 0;
  // The client's session, or 0, and the number of the command in it.
  uint64_t session = 0;
  uint64_t sequence = 0;
  std::vector<WatchedKey> watched;
  friend bool operator==(const RequestHeader&, const RequestHeader&) = default;
};

// Appends a request without commands.
void EncodeHeader(const RequestHeader& header, std::string* data);
// Adds a command to the request that `data` ends with.
void EncodeCommand(std::span<const std::string> arguments, std::string* data);

// A request that is read, command by command. It refers to the data.
class Request {
 public:
  // Errors: kInvalidConfig if a newer version of the program wrote the data, kMalformed if none
  // did.
  raft::Status Decode(std::string_view data);

  const RequestHeader& header() const { return header_; }
  // Of all commands together, with their names.
  size_t argument_count() const { return argument_count_; }
  // How many commands are left, and as what they were encoded.
  size_t size() const { return size_; }
  std::string_view rest() const { return rest_; }
  // Takes the next command: its name and its arguments, valid until the next call. Only one has its
  // arguments listed at a time, as a list takes far more memory than the data of short ones.
  // REQUIRES: size() > 0.
  std::span<const std::string_view> Take();
  // Puts all commands back.
  void Rewind() {
    size_ = total_size_;
    rest_ = commands_;
  }

 private:
  RequestHeader header_;
  size_t argument_count_ = 0;
  size_t total_size_ = 0;
  std::string_view commands_;
  size_t size_ = 0;
  std::string_view rest_;
  // Of the last command that was taken.
  std::vector<std::string_view> arguments_;
};

}  // namespace redis

#endif  // RAFT_WASM_REDIS_REQUEST_H_
