#include "raft-wasm/key_value_store.h"

#include <algorithm>
#include <utility>

#include "raft-core/encoding.h"
#include "raft-core/planted_bug.h"

namespace raft {
namespace {

void AppendString(std::string_view text, std::string* out) {
  AppendUnsigned(text.size(), 4, out);
  out->append(text);
}

// Takes numbers and strings off the front of a text. Beyond its end everything is empty.
class Reader {
 public:
  explicit Reader(std::string_view text) : text_(text) {}

  uint64_t Unsigned(size_t bytes) { return ReadUnsigned(Take(bytes)); }
  std::string String() { return std::string(Take(Unsigned(4))); }
  // Whether there was as much as was taken, and there is no more.
  bool Finished() const { return complete_ && text_.empty(); }
  bool complete() const { return complete_; }

 private:
  std::string_view Take(uint64_t bytes) {
    complete_ &= bytes <= text_.size();
    const std::string_view taken = complete_ ? text_.substr(0, bytes) : std::string_view();
    text_.remove_prefix(taken.size());
    return taken;
  }

  std::string_view text_;
  bool complete_ = true;
};

class PartSaver : public StateSaver {
 public:
  PartSaver(const KeyValueStore* store, size_t part_bytes, SnapshotWriter* writer)
      : store_(store), part_bytes_(part_bytes), writer_(writer), state_(store->Encode()) {}

 private:
  Status Save(bool* complete) override {
    if (HasBug(Bug::kLaterState)) state_ = store_->Encode();
    const size_t begin = std::min(saved_, state_.size());
    saved_ = begin + part_bytes_;
    *complete = saved_ >= state_.size();
    return writer_->Append(std::string_view(state_).substr(begin, part_bytes_));
  }

  const KeyValueStore* const store_;
  const size_t part_bytes_;
  SnapshotWriter* const writer_;
  std::string state_;
  size_t saved_ = 0;
};

}  // namespace

Bytes EncodeCommand(const Command& command) {
  std::string data;
  AppendUnsigned(static_cast<uint64_t>(command.kind), 1, &data);
  AppendUnsigned(command.session.value(), 8, &data);
  AppendUnsigned(command.sequence, 8, &data);
  AppendUnsigned(command.time_ms, 8, &data);
  AppendString(command.key, &data);
  AppendString(command.value, &data);
  AppendString(command.expected, &data);
  return Bytes(data);
}

Status DecodeCommand(std::string_view data, Command* command) {
  Reader reader(data);
  const uint64_t kind = reader.Unsigned(1);
  Command decoded;
  decoded.kind = static_cast<Command::Kind>(kind);
  decoded.session = Index(reader.Unsigned(8));
  decoded.sequence = reader.Unsigned(8);
  decoded.time_ms = reader.Unsigned(8);
  decoded.key = reader.String();
  decoded.value = reader.String();
  decoded.expected = reader.String();
  if (!reader.Finished() || kind > static_cast<uint64_t>(Command::Kind::kCompareAndSet)) {
    return Status(StatusCode::kMalformed, "an entry that is no command");
  }
  *command = std::move(decoded);
  return Status::Ok();
}

CommandResult KeyValueStore::Apply(Index index, const Command& command) {
  time_ms_ = std::max(time_ms_, command.time_ms);
  if (command.kind == Command::Kind::kOpenSession) {
    std::erase_if(sessions_, [this](const auto& session) {
      return time_ms_ - session.second.used_ms > session_timeout_ms_;
    });
    sessions_[index].used_ms = time_ms_;
    return CommandResult::kDone;
  }
  const auto found = sessions_.find(command.session);
  if (found == sessions_.end()) return CommandResult::kNoSession;
  Session& session = found->second;
  if (command.sequence < session.sequence) return CommandResult::kOutdated;
  session.used_ms = time_ms_;
  if (command.sequence > session.sequence || HasBug(Bug::kAppliedTwice)) {
    session.sequence = command.sequence;
    session.result = Execute(command);
  }
  return session.result;
}

CommandResult KeyValueStore::Execute(const Command& command) {
  const auto entry = values_.try_emplace(command.key).first;
  std::string& value = entry->second;
  bytes_ -= value.size();
  CommandResult result = CommandResult::kDone;
  switch (command.kind) {
    case Command::Kind::kOpenSession:
      break;
    case Command::Kind::kPut:
      value = command.value;
      break;
    case Command::Kind::kAppend:
      value += command.value;
      break;
    case Command::Kind::kCompareAndSet:
      if (value == command.expected) {
        value = command.value;
      } else {
        result = CommandResult::kNotEqual;
      }
      break;
  }
  bytes_ += value.size();
  // It is the same as no value, and takes no memory so.
  if (value.empty()) values_.erase(entry);
  return result;
}

std::string_view KeyValueStore::Get(const std::string& key) const {
  const auto found = values_.find(key);
  return found == values_.end() ? std::string_view() : found->second;
}

std::string KeyValueStore::Encode() const {
  std::string encoded;
  AppendUnsigned(time_ms_, 8, &encoded);
  AppendUnsigned(sessions_.size(), 8, &encoded);
  for (const auto& [index, session] : sessions_) {
    AppendUnsigned(index.value(), 8, &encoded);
    AppendUnsigned(session.sequence, 8, &encoded);
    AppendUnsigned(static_cast<uint64_t>(session.result), 1, &encoded);
    AppendUnsigned(session.used_ms, 8, &encoded);
  }
  AppendUnsigned(values_.size(), 8, &encoded);
  for (const auto& [key, value] : values_) {
    AppendString(key, &encoded);
    AppendString(value, &encoded);
  }
  return encoded;
}

std::unique_ptr<StateSaver> KeyValueStore::BeginSave(size_t part_bytes,
                                                     SnapshotWriter* writer) const {
  return std::make_unique<PartSaver>(this, part_bytes, writer);
}

Status KeyValueStore::Decode(std::string_view encoded) {
  KeyValueStore decoded(session_timeout_ms_);
  Reader reader(encoded);
  if (!encoded.empty()) {
    decoded.time_ms_ = reader.Unsigned(8);
    for (uint64_t left = reader.Unsigned(8); left > 0 && reader.complete(); --left) {
      Session& session = decoded.sessions_[Index(reader.Unsigned(8))];
      session.sequence = reader.Unsigned(8);
      session.result = static_cast<CommandResult>(reader.Unsigned(1));
      session.used_ms = reader.Unsigned(8);
    }
    for (uint64_t left = reader.Unsigned(8); left > 0 && reader.complete(); --left) {
      std::string key = reader.String();
      decoded.values_[std::move(key)] = reader.String();
    }
  }
  if (!reader.Finished()) return Status(StatusCode::kCorruption, "a state that cannot be read");
  time_ms_ = decoded.time_ms_;
  sessions_ = std::move(decoded.sessions_);
  values_ = std::move(decoded.values_);
  bytes_ = 0;
  for (const auto& [key, value] : values_) bytes_ += value.size();
  return Status::Ok();
}

}  // namespace raft
