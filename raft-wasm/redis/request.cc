#include "raft-wasm/redis/request.h"

#include <utility>

#include "raft-core/encoding.h"

namespace redis {
namespace {

using raft::AppendUnsigned;
using raft::AppendVarint;

constexpr uint64_t kVersion = 1;
constexpr uint64_t kResp3 = 1;
constexpr uint64_t kTransaction = 2;
constexpr size_t kKeptArguments = 10'000;

void AppendString(std::string_view text, std::string* data) {
  AppendVarint(text.size(), data);
  data->append(text);
}

}  // namespace

void EncodeHeader(const RequestHeader& header, std::string* data) {
  AppendUnsigned(kVersion, 1, data);
  AppendUnsigned(
      (header.protocol == Protocol::kResp3 ? kResp3 : 0) | (header.transaction ? kTransaction : 0),
      1, data);
  AppendUnsigned(header.origin, 8, data);
  AppendVarint(header.ticket, data);
  AppendVarint(header.time_ms, data);
  AppendVarint(header.session, data);
  AppendVarint(header.sequence, data);
  AppendVarint(header.watched.size(), data);
  for (const WatchedKey& watched : header.watched) {
    AppendString(watched.key, data);
    AppendVarint(watched.version, data);
  }
}

void EncodeCommand(std::span<const std::string> arguments, std::string* data) {
  AppendVarint(arguments.size(), data);
  for (const std::string& argument : arguments) AppendString(argument, data);
}

raft::Status Request::Decode(std::string_view data) {
  header_ = {};
  size_ = 0;
  argument_count_ = 0;
  raft::Decoder decoder(data);
  if (const uint64_t version = decoder.Unsigned(1); decoder.ok() && version > kVersion) {
    return raft::Status(raft::StatusCode::kInvalidConfig,
                        "the log has an entry from a newer version of raftd; upgrade this node");
  } else if (version == 0) {
    return raft::Status(raft::StatusCode::kMalformed);
  }
  const uint64_t flags = decoder.Unsigned(1, kResp3 | kTransaction);
  header_.protocol = (flags & kResp3) != 0 ? Protocol::kResp3 : Protocol::kResp2;
  header_.transaction = (flags & kTransaction) != 0;
  header_.origin = decoder.Unsigned(8);
  header_.ticket = decoder.Varint();
  header_.time_ms = decoder.Varint();
  header_.session = decoder.Varint();
  header_.sequence = decoder.Varint();
  for (uint64_t left = decoder.Varint(); left > 0 && decoder.ok(); --left) {
    WatchedKey watched;
    watched.key = decoder.Take(decoder.Varint());
    watched.version = decoder.Varint();
    header_.watched.push_back(std::move(watched));
  }
  commands_ = rest_ = decoder.rest();
  for (; decoder.ok() && !decoder.rest().empty(); ++size_) {
    uint64_t left = decoder.Varint();
    // A command has a name.
    if (left == 0) return raft::Status(raft::StatusCode::kMalformed);
    for (; left > 0 && decoder.ok(); --left, ++argument_count_) decoder.Take(decoder.Varint());
  }
  total_size_ = size_;
  const bool valid = decoder.ok() && header_.time_ms <= kMaxTimeMs;
  return valid ? raft::Status::Ok() : raft::Status(raft::StatusCode::kMalformed);
}

std::span<const std::string_view> Request::Take() {
  arguments_.clear();
  // The memory is kept for the next command, but not that of a large one. `= {}` would keep it.
  if (arguments_.capacity() > kKeptArguments) arguments_ = std::vector<std::string_view>();
  raft::Decoder decoder(rest_);
  for (uint64_t left = decoder.Varint(); left > 0; --left) {
    arguments_.push_back(decoder.Take(decoder.Varint()));
  }
  rest_ = decoder.rest();
  --size_;
  return arguments_;
}

}  // namespace redis
