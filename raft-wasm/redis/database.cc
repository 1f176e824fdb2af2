#include "raft-wasm/redis/database.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "raft-core/encoding.h"
#include "raft-core/planted_bug.h"
#include "raft-storage/snapshot_file.h"
#include "raft-wasm/redis/command.h"
#include "raft-wasm/redis/database_saver.h"
#include "raft-wasm/redis/memory.h"

namespace redis {
namespace {

using raft::Status;
using raft::StatusCode;

// Earlier releases can read a snapshot that has no memory limits.
constexpr uint64_t kVersionWithoutLimits = 1;
constexpr uint64_t kVersionWithLimits = 2;
// An entry frees more keys than it can add, so that memory does not grow with what has expired.
constexpr size_t kMinFreed = 1000;
// Reads that wait while the client takes the replies to those before them take no memory.
constexpr size_t kEnoughReplyBytes = 1 << 20;

uint64_t Mix(uint64_t a, uint64_t b) {
  uint64_t mixed = (a ^ b * 0x9e3779b97f4a7c15) * 0xd6e8feb86659fd93;
  mixed = (mixed ^ mixed >> 32) * 0xd6e8feb86659fd93;
  return mixed ^ mixed >> 32;
}

class HashSink : public StateSink {
 public:
  uint64_t hash() const { return hash_; }

 private:
  void Take(std::string_view piece) override {
    for (; piece.size() >= 8; piece.remove_prefix(8)) {
      hash_ = Mix(hash_, raft::ReadUnsigned(piece.substr(0, 8)));
    }
    hash_ = Mix(hash_, raft::ReadUnsigned(piece));
  }

  uint64_t hash_ = 0;
};

}  // namespace

Status Database::Apply(raft::Index index, std::string_view data, Applied* applied) {
  *applied = {};
  if (IsMemoryLimits(data)) {
    std::optional<MemoryLimits> limits = DecodeMemoryLimits(data);
    if (!limits.has_value()) return Status(StatusCode::kMalformed);
    SetLimits(std::move(*limits));
    return Status::Ok();
  }
  if (const Status status = request_.Decode(data); !status.ok()) return status;
  const RequestHeader& header = request_.header();
  time_ms_ = std::max(time_ms_, header.time_ms);
  keys_.Free(time_ms_, std::max(kMinFreed, data.size()));

  const bool own = header.origin == origin_;
  if (own) applied->ticket = header.ticket;
  std::string* const reply = own ? &applied->result.reply : nullptr;
  Origin* origin = origins_.Use(header.origin, time_ms_);
  if (origin == nullptr) origin = origins_.Add(header.origin, time_ms_);
  if (header.ticket <= origin->ticket) {
    ReplyWriter(header.protocol, reply)
        .Error(
            "UNCONFIRMED The command was skipped as a duplicate; it may have been executed "
            "earlier");
    return Status::Ok();
  }
  origin->ticket = header.ticket;
  if (header.session != 0) {
    ExecuteInSession(index.value(), reply, &applied->result.watched);
  } else {
    Execute(index.value(), time_ms_, reply, &applied->result.watched);
  }
  return Status::Ok();
}

void Database::SetLimits(MemoryLimits limits) {
  memory_limits_ = std::move(limits);
  memory_limit_ = SmallestLimit(memory_limits_);
}

void Database::KeepLimitsOf(std::span<const uint64_t> members) {
  MemoryLimits kept;
  for (const uint64_t id : members) {
    const auto found = memory_limits_.find(id);
    if (found == memory_limits_.end()) return SetLimits({});
    kept.insert(*found);
  }
  SetLimits(std::move(kept));
}

uint64_t Database::used_bytes() const { return UsedMemory(); }

uint64_t Database::MostGrowth(std::string_view entry_data, bool* depends_on_state) {
  *depends_on_state = false;
  if (!request_.Decode(entry_data).ok()) return 0;
  while (request_.size() > 0) {
    const Command* const command = FindCommand(request_.Take()[0]);
    if (command != nullptr && MayGrow(*command)) return entry_data.size();
  }
  return 0;
}

bool Database::Tidy() { return false; }

Result Database::Read(uint64_t time_ms, std::string_view data) {
  Result result;
  if (const Status status = request_.Decode(data); !status.ok()) {
    result.error = "ERR " + status.message();
  } else {
    // It changes nothing.
    KeyspaceObserver* const observer = keys_.Observe(nullptr);
    Execute(0, std::max(time_ms, time_ms_), &result.reply, &result.watched);
    keys_.Observe(observer);
    // A transaction is over, also when a watched key has changed and nothing of it was executed.
    if (!request_.header().transaction) result.rest_size = request_.size();
    if (result.rest_size > 0) {
      EncodeHeader(request_.header(), &result.rest);
      result.rest += request_.rest();
    }
  }
  return result;
}

void Database::ExecuteInSession(uint64_t index, std::string* reply,
                                std::vector<WatchedKey>* watched) {
  const RequestHeader& header = request_.header();
  ReplyWriter writer(header.protocol, reply);
  Session* const session = sessions_.Use(header.session, time_ms_);
  if (session == nullptr) {
    return writer.Error(
        "NOSESSION The session does not exist or has expired; open one with RAFT.SESSION");
  }
  if (header.sequence > session->sequence + 1) {
    return writer.Error("TRYAGAIN Command " + std::to_string(session->sequence + 1) +
                        " of the session must be sent first");
  }
  const uint64_t age = session->sequence - header.sequence;
  if (header.sequence <= session->sequence) {
    if (raft::HasBug(raft::Bug::kAppliedTwice)) return Execute(index, time_ms_, reply, watched);
    if (age >= session->replies.size()) {
      return writer.Error("OUTDATED The command was executed, but its reply has been discarded");
    }
    const Session::Reply& first = session->replies[session->replies.size() - 1 - age];
    if (reply == nullptr) return;
    if (first.protocol == header.protocol) {
      reply->append(first.text);
    } else if (!Translate(first.text, header.protocol, reply)) {
      writer.Error("OUTDATED The command was executed, but its stored reply cannot be read");
    }
    return;
  }
  ++session->sequence;
  Session::Reply& kept = session->replies.emplace_back();
  kept.protocol = header.protocol;
  std::string text;
  Execute(index, time_ms_, &text, watched);
  // A copy takes no more memory than it needs.
  kept.text = text;
  if (reply != nullptr) *reply = std::move(text);
  session->reply_bytes += kept.text.size();
  while (session->replies.size() > 1 &&
         (session->replies.size() > kMaxReplies || session->reply_bytes > kMaxReplyBytes)) {
    session->reply_bytes -= session->replies.front().text.size();
    session->replies.pop_front();
  }
  if (session->reply_bytes > kMaxReplyBytes) ForgetLongReplies();
}

void Database::ForgetLongReplies() {
  size_t others = 0;
  for (auto item = std::next(sessions_.items().rbegin()); item != sessions_.items().rend();
       ++item) {
    Session& session = item->value;
    if (session.reply_bytes <= kMaxReplyBytes) continue;
    others += session.reply_bytes;
    if (others <= kMaxLongReplyBytes) continue;
    others -= session.reply_bytes;
    session.replies.clear();
    session.reply_bytes = 0;
  }
}

void Database::Execute(uint64_t index, uint64_t now_ms, std::string* reply,
                       std::vector<WatchedKey>* watched) {
  const RequestHeader& header = request_.header();
  ReplyWriter writer(header.protocol, reply);
  if (header.transaction) {
    const auto is_same = [&](const WatchedKey& key) {
      const Keyspace::Entry* const entry = keys_.Find(key.key, now_ms);
      return key.version == (entry == nullptr ? 0 : entry->second.version);
    };
    if (!std::all_of(header.watched.begin(), header.watched.end(), is_same)) {
      return writer.NullArray();
    }
    writer.Array(request_.size());
  }
  Call call;
  call.keys = &keys_;
  call.sessions = &sessions_;
  call.reply = &writer;
  call.now_ms = now_ms;
  call.index = index;
  call.watched = watched;
  // A session stores its replies, so they must be the same on all nodes.
  call.max_memory = header.session == 0 ? max_memory_ : 0;
  const size_t max_reply_bytes = header.session == 0 ? max_reply_bytes_ : kMaxReplySize;
  const bool may_stop = index == 0 && !header.transaction;
  for (size_t i = 0; request_.size() > 0; ++i) {
    if (may_stop && reply->size() >= kEnoughReplyBytes) break;
    call.arguments = request_.Take();
    const Command* const command = FindCommand(call[0]);
    const bool known = command != nullptr && command->execute != nullptr &&
                       FitsArity(*command, call.size()) &&
                       (index != 0 || command->kind != CommandKind::kWrite);
    if (!known) {
      writer.Error("ERR '" + std::string(call[0].substr(0, 128)) + "' cannot be executed here");
      continue;
    }
    // A command that only reads is in the log for the sake of its reply.
    if (reply == nullptr && command->kind != CommandKind::kWrite) continue;
    call.random = index != 0 ? Mix(index, i) : Mix(now_ms, ++reads_);
    const size_t size_before = reply == nullptr ? 0 : reply->size();
    writer.set_limit(LeavesStrings(*command) ? max_reply_bytes : std::string::npos);
    command->execute(call);
    if (!writer.is_cut()) continue;
    reply->resize(size_before);
    writer.Error("ERR the reply is left out, as replies have at most " +
                 std::to_string(max_reply_bytes) + " bytes together: ask for less at a time");
  }
}

void Database::WriteHead(StateSink* sink) const {
  sink->Number(memory_limits_.empty() ? kVersionWithoutLimits : kVersionWithLimits);
  if (!memory_limits_.empty()) sink->String(EncodeMemoryLimits(memory_limits_));
  sink->Number(time_ms_);
  sink->String(node_data_);
  sink->Number(sessions_.items().size());
  for (const Sessions::Item& session : sessions_.items()) {
    sink->Number(session.id);
    sink->Number(session.used_ms);
    sink->Number(session.value.sequence);
    sink->Number(session.value.replies.size());
    for (const Session::Reply& reply : session.value.replies) {
      sink->Number(static_cast<uint64_t>(reply.protocol));
      sink->String(reply.text);
    }
  }
  sink->Number(origins_.items().size());
  for (const Origins::Item& origin : origins_.items()) {
    sink->Number(origin.id);
    sink->Number(origin.used_ms);
    sink->Number(origin.value.ticket);
  }
}

void Database::Write(StateSink* sink) const {
  WriteHead(sink);
  for (const Keyspace::Entry& entry : keys_.table()) {
    if (!IsExpired(entry.second, time_ms_)) WriteEntry(entry, sink);
  }
  sink->Number(static_cast<uint64_t>(ObjectType::kEnd));
  sink->Flush();
}

std::unique_ptr<raft::StateSaver> Database::BeginSave(raft::SnapshotWriter* writer) {
  auto saver = std::make_unique<DatabaseSaver>(&keys_, time_ms_, writer);
  WriteHead(saver->sink());
  return saver;
}

Status Database::Save(raft::SnapshotWriter* writer) {
  const std::unique_ptr<raft::StateSaver> saver = BeginSave(writer);
  Status status;
  for (bool complete = false; status.ok() && !complete;) status = saver->Save(&complete);
  return status;
}

uint64_t Database::Hash() const {
  HashSink sink;
  Write(&sink);
  return sink.hash();
}

Status Database::Restore(raft::SnapshotReader* reader) {
  Clear();
  StateSource source(reader);
  if (source.AtEnd()) return Status::Ok();
  const uint64_t version = source.Number();
  if (version > kVersionWithLimits) {
    source.Fail(Status(StatusCode::kInvalidConfig,
                       "the snapshot was written by a newer version of raftd; upgrade this node"));
  }
  ReadState(version, &source);
  if (source.status().ok() && !source.AtEnd()) source.Fail(Status(StatusCode::kCorruption));
  if (!source.status().ok()) Clear();
  return source.status();
}

void Database::ReadState(uint64_t format, StateSource* source) {
  const auto damaged = [source] { source->Fail(Status(StatusCode::kCorruption)); };
  if (format == kVersionWithLimits) {
    SetLimits(DecodeMemoryLimits(source->String()).value_or(MemoryLimits()));
    if (memory_limits_.empty()) return damaged();
  }
  time_ms_ = source->Number();
  if (time_ms_ > kMaxTimeMs) return damaged();
  node_data_ = source->String();
  for (uint64_t left = source->Number(); left > 0 && source->status().ok(); --left) {
    const uint64_t id = source->Number();
    const uint64_t used_ms = source->Number();
    Session session;
    session.sequence = source->Number();
    for (uint64_t replies = source->Number(); replies > 0 && source->status().ok(); --replies) {
      const uint64_t protocol = source->Number();
      if (protocol != 2 && protocol != 3) damaged();
      session.replies.push_back({static_cast<Protocol>(protocol), source->String()});
      session.reply_bytes += session.replies.back().text.size();
    }
    if (sessions_.Use(id, used_ms) != nullptr) damaged();
    if (source->status().ok()) *sessions_.Restore(id, used_ms) = std::move(session);
  }
  for (uint64_t left = source->Number(); left > 0 && source->status().ok(); --left) {
    const uint64_t id = source->Number();
    const uint64_t used_ms = source->Number();
    const uint64_t ticket = source->Number();
    if (origins_.Use(id, used_ms) != nullptr) damaged();
    if (source->status().ok()) origins_.Restore(id, used_ms)->ticket = ticket;
  }
  while (const uint64_t type = source->Number()) {
    if (type > static_cast<uint64_t>(ObjectType::kList)) return damaged();
    const std::string key = source->String();
    const uint64_t version = source->Number();
    const uint64_t expires_ms = source->Number() - 1;
    Value value = ReadValue(static_cast<ObjectType>(type), source);
    if (!source->status().ok()) return;
    Keyspace::Entry* const entry = keys_.Obtain(key, time_ms_);
    entry->second.value = std::move(value);
    entry->second.version = version;
    keys_.Expire(entry, expires_ms);
  }
}

void Database::Clear() {
  time_ms_ = 0;
  keys_.Clear();
  sessions_.Clear();
  origins_.Clear();
  node_data_.clear();
  SetLimits({});
}

}  // namespace redis
