// The Database as a snapshot: writing, hashing and restoring.
#include <limits>
#include <utility>

#include "raft-core/encoding.h"
#include "raft-storage/snapshot_file.h"
#include "raft-wasm/redis/database.h"
#include "raft-wasm/redis/database_saver.h"
#include "raft-wasm/redis/numbers.h"

namespace redis {
namespace {

using raft::Status;
using raft::StatusCode;

// Earlier releases can read a snapshot that has no memory limits.
constexpr uint64_t kVersionWithoutLimits = 1;
constexpr uint64_t kVersionWithLimits = 2;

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
      sink->SharedString(reply.text);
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
  WriteHead(saver->head());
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
    if (sessions_.Find(id) != nullptr) return damaged();
    Session* const session = sessions_.Restore(id, used_ms);
    session->sequence = source->Number();
    for (uint64_t replies = source->Number(); replies > 0 && source->status().ok(); --replies) {
      const uint64_t protocol = source->Number();
      if (protocol != 2 && protocol != 3) return damaged();
      sessions_.RestoreReply(session, static_cast<Protocol>(protocol), source->String());
    }
  }
  for (uint64_t left = source->Number(); left > 0 && source->status().ok(); --left) {
    const uint64_t id = source->Number();
    const uint64_t used_ms = source->Number();
    const uint64_t ticket = source->Number();
    if (origins_.Use(id, used_ms) != nullptr) damaged();
    if (source->status().ok()) origins_.Restore(id, used_ms)->ticket = ticket;
  }
  auto previous = keys_.table().end();
  while (const uint64_t type = source->Number()) {
    if (type > static_cast<uint64_t>(ObjectType::kList)) return damaged();
    const std::string key = source->String();
    Object object;
    object.version = source->Number();
    object.expires_ms = source->Number() - 1;
    object.value = ReadValue(static_cast<ObjectType>(type), source);
    if (!source->status().ok()) return;
    previous = keys_.Restore(previous, key, std::move(object));
  }
}

void Database::Clear() {
  time_ms_ = 0;
  keys_.Clear();
  // The next state needs the memory.
  keys_.garbage()->Free(std::numeric_limits<uint64_t>::max());
  sessions_.Clear();
  origins_.Clear();
  node_data_.clear();
  SetLimits({});
}

}  // namespace redis
