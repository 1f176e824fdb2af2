#include "raft-wasm/redis/database.h"

#include <algorithm>
#include <iterator>
#include <limits>
#include <optional>
#include <utility>

#include "raft-core/planted_bug.h"
#include "raft-wasm/redis/command.h"
#include "raft-wasm/redis/growth.h"

namespace redis {
namespace {

using raft::Status;
using raft::StatusCode;

// An entry frees more keys than it can add, so that memory does not grow with what has expired.
constexpr size_t kMinFreed = 1000;
// What Tidy frees of deleted data: about a millisecond's work.
constexpr uint64_t kTidiedBytes = 1 << 20;
// Reads that wait while the client takes the replies to those before them take no memory.
constexpr size_t kEnoughReplyBytes = 1 << 20;
// Further errors beyond the limit for replies are brief. A million of them would fill the memory.
constexpr size_t kMostFullErrors = 100;

constexpr std::string_view kDiscarded =
    "OUTDATED The command was executed, but its reply has been discarded";

// How long a reply with removed data may be under a memory limit. Any one string fits.
uint64_t MostRemovedBytes(uint64_t limit) {
  return std::max<uint64_t>(limit / 2, kMaxStringSize + 1024);
}

// The same for all but the last of such replies in a transaction. It is less, since a reply that
// grows step by step takes more than twice its size.
uint64_t EnoughRemovedBytes(uint64_t limit) { return std::max<uint64_t>(limit / 8, 16 << 20); }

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
  keys_.Free(time_ms_, std::max(kMinFreed, request_.argument_count()));

  const bool own = header.origin == origin_;
  if (own) applied->ticket = header.ticket;
  Result* const result = own ? &applied->result : nullptr;
  ReplyWriter writer(header.protocol, own ? &result->reply : nullptr);
  Origin* origin = origins_.Use(header.origin, time_ms_);
  if (origin == nullptr) origin = origins_.Add(header.origin, time_ms_);
  if (header.ticket <= origin->ticket) {
    writer.Error(
        "UNCONFIRMED The command was skipped as a duplicate; it may have been executed earlier");
    return Status::Ok();
  }
  origin->ticket = header.ticket;
  if (header.session != 0) {
    ExecuteInSession(index.value(), result);
  } else if (Admit()) {
    Replies replies = LocalReplies(result);
    Execute(index.value(), time_ms_, &replies);
  } else {
    writer.Error(kOutOfMemory);
  }
  if (memory_limit_ != 0) sessions_.Fit(memory_limit_);
  return Status::Ok();
}

Result Database::Read(uint64_t time_ms, std::string_view data, size_t room) {
  Result result;
  if (const Status status = request_.Decode(data); !status.ok()) {
    result.error = "ERR " + status.message();
    return result;
  }
  Replies replies = LocalReplies(&result);
  if (room < replies.limit) {
    replies.limit = room;
    replies.excess = Replies::Excess::kDefer;
  }
  Execute(0, std::max(time_ms, time_ms_), &replies);
  if (replies.rest_size == 0) return result;
  if (request_.header().transaction)
    return {.reply = {}, .watched = {}, .rest = std::string(data), .rest_size = 1};
  EncodeHeader(request_.header(), &result.rest);
  result.rest += replies.rest;
  result.rest_size = replies.rest_size;
  return result;
}

void Database::SetLimits(MemoryLimits limits) {
  memory_limits_ = std::move(limits);
  memory_limit_ = LargestLimit(memory_limits_);
  if (memory_limit_ != 0) sessions_.Fit(memory_limit_);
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

uint64_t Database::MostGrowth(std::string_view entry_data, bool* depends_on_state) {
  *depends_on_state = false;
  if (!request_.Decode(entry_data).ok()) return 0;
  const RequestHeader& header = request_.header();
  const Session* const session = sessions_.Find(header.session);
  if (session != nullptr && header.sequence <= session->sequence) return 0;
  if (const std::optional<uint64_t> bytes = MostAdded(&request_)) return *bytes;
  *depends_on_state = true;
  request_.Rewind();
  bool flushes = false;
  return ForecastGrowth(keys_, std::max(time_ms_, header.time_ms),
                        std::numeric_limits<uint64_t>::max(), &request_, &flushes);
}

bool Database::Admit() {
  if (memory_limit_ == 0) return true;
  const std::optional<uint64_t> most = MostAdded(&request_);
  request_.Rewind();
  if ((most.has_value() && HasRoomFor(*most)) || !IsUnchanged(time_ms_)) return true;
  bool flushes = false;
  uint64_t growth = ForecastGrowth(keys_, time_ms_, memory_limit_, &request_, &flushes);
  request_.Rewind();
  if (flushes && keys_.HasExpired(time_ms_)) {
    keys_.Free(time_ms_, std::numeric_limits<size_t>::max());
    growth = ForecastGrowth(keys_, time_ms_, memory_limit_, &request_, &flushes);
    request_.Rewind();
  }
  return HasRoomFor(growth);
}

bool Database::HasRoomFor(uint64_t bytes) {
  // The answer is what it would be without any expired keys, in which the nodes differ.
  while (bytes > 0 && used_bytes() + bytes > memory_limit_) {
    if (!keys_.HasExpired(time_ms_)) return false;
    keys_.Free(time_ms_, 1);
  }
  return true;
}

bool Database::Tidy() {
  keys_.Free(time_ms_, kMinFreed);
  keys_.garbage()->Free(kTidiedBytes);
  return keys_.HasExpired(time_ms_) || !keys_.garbage()->empty();
}

Database::Replies Database::LocalReplies(Result* result) const {
  if (result == nullptr) return {};
  Replies replies = {
      .text = &result->reply, .watched = &result->watched, .limit = max_reply_bytes_};
  if (max_memory_ != 0) {
    const uint64_t limit = std::max(MostRemovedBytes(max_memory_), uint64_t{max_reply_bytes_});
    replies.limit_for_writes =
        static_cast<size_t>(std::min<uint64_t>(limit, ReplyWriter::kNoLimit));
  }
  return replies;
}

void Database::ExecuteInSession(uint64_t index, Result* result) {
  const RequestHeader& header = request_.header();
  ReplyWriter writer(header.protocol, result == nullptr ? nullptr : &result->reply);
  Session* const session = sessions_.Use(header.session, time_ms_);
  if (session == nullptr) {
    return writer.Error(
        "NOSESSION The session does not exist or has expired; open one with RAFT.SESSION");
  }
  if (header.sequence > session->sequence + 1) {
    return writer.Error("TRYAGAIN Command " + std::to_string(session->sequence + 1) +
                        " of the session must be sent first");
  }
  Replies replies = LocalReplies(result);
  if (header.sequence <= session->sequence) {
    if (raft::HasBug(raft::Bug::kAppliedTwice)) return Execute(index, time_ms_, &replies);
    if (result != nullptr) Repeat(*session, &result->reply);
    return;
  }
  // A refused command does not use up its number.
  if (!Admit()) return writer.Error(kOutOfMemory);

  // All nodes build the reply as far as it can be stored. The proposer builds all of it.
  Result unread;
  const auto longest =
      static_cast<size_t>(std::min<uint64_t>(Sessions::LongestReply(memory_limit_), kMaxReplySize));
  if (result == nullptr) {
    replies = {&unread.reply, &unread.watched, longest, longest, Replies::Excess::kDropAll};
  }
  replies.limit = std::max(replies.limit, longest);
  replies.limit_for_writes = std::max(replies.limit_for_writes, longest);
  if (memory_limit_ == 0) {
    replies = {replies.text, replies.watched, kMaxReplySize, ReplyWriter::kNoLimit,
               Replies::Excess::kReplaceStrings};
  }
  Execute(index, time_ms_, &replies);
  if (memory_limit_ == 0 || (!replies.was_cut && replies.text->size() <= longest)) {
    return sessions_.Store(session, header.protocol, *replies.text);
  }
  std::string discarded;
  AppendError(kDiscarded, &discarded);
  sessions_.Store(session, header.protocol, discarded);
}

void Database::Repeat(const Session& session, std::string* reply) const {
  const RequestHeader& header = request_.header();
  const uint64_t age = session.sequence - header.sequence;
  if (age >= session.replies.size()) return AppendError(kDiscarded, reply);
  const Session::Reply& first =
      *std::next(session.replies.rbegin(), static_cast<std::ptrdiff_t>(age));
  if (first.protocol == header.protocol) {
    reply->append(*first.text);
  } else if (!Translate(*first.text, header.protocol, reply)) {
    AppendError("OUTDATED The command was executed, but its stored reply cannot be read", reply);
  }
}

bool Database::IsUnchanged(uint64_t now_ms) const {
  const RequestHeader& header = request_.header();
  const auto is_same = [&](const WatchedKey& key) {
    const Keyspace::Entry* const entry = keys_.Find(key.key, now_ms);
    return key.version == (entry == nullptr ? 0 : entry->second.version);
  };
  return !header.transaction || std::all_of(header.watched.begin(), header.watched.end(), is_same);
}

void Database::Execute(uint64_t index, uint64_t now_ms, Replies* replies) {
  const RequestHeader& header = request_.header();
  ReplyWriter writer(header.protocol, replies->text);
  if (!IsUnchanged(now_ms)) return writer.NullArray();
  if (header.transaction) writer.Array(request_.size());
  Call call;
  call.keys = &keys_;
  call.sessions = &sessions_;
  call.now_ms = now_ms;
  call.index = index;
  call.watched = replies->watched;
  // A session stores its replies, so they must be the same on all nodes.
  call.max_memory = header.session == 0 ? max_memory_ : 0;
  Removals removals = {MostRemovedBytes(memory_limit_), EnoughRemovedBytes(memory_limit_)};
  if (memory_limit_ != 0) call.removals = &removals;
  const bool may_stop = index == 0 && !header.transaction;
  for (size_t i = 0; request_.size() > 0; ++i) {
    replies->rest = request_.rest();
    replies->rest_size = request_.size();
    if (may_stop && replies->text->size() >= kEnoughReplyBytes) return;
    call.arguments = request_.Take();
    call.random = index != 0 ? Mix(index, i) : Mix(now_ms, ++reads_);
    const bool is_whole = ExecuteCommand(&call, replies);
    // Short replies are never cut, but a transaction may have very many.
    if (replies->excess == Replies::Excess::kDefer &&
        (!is_whole || (header.transaction && replies->text->size() > replies->limit))) {
      return;
    }
    const bool drops = replies->excess == Replies::Excess::kDropAll && replies->text != nullptr &&
                       (!is_whole || replies->text->size() > replies->limit);
    if (drops) replies->text = nullptr;
    replies->was_cut |= drops || !is_whole;
  }
  replies->rest_size = 0;
}

size_t Database::LimitForWrite(const Command& command, const Replies& replies) const {
  if (replies.text == nullptr || replies.excess == Replies::Excess::kDropAll) return replies.limit;
  // Its data would be lost. Under a memory limit, the command itself keeps to a bound.
  if (ReturnsWhatItRemoves(command)) return ReplyWriter::kNoLimit;
  // Where memory is tight, only one other write of a transaction may pass the ordinary limit.
  if (replies.limit < kMaxReplySize && replies.text->size() > replies.limit) return replies.limit;
  return std::min(replies.limit_for_writes,
                  LeavesStrings(command) ? kMaxReplySize : ReplyWriter::kNoLimit);
}

bool Database::RaiseLimit(size_t kept, Replies* replies) const {
  if (replies->excess != Replies::Excess::kReplace || !raise_reply_limit_) return false;
  const size_t limit = std::min(raise_reply_limit_(), kMaxReplySize);
  if (limit <= std::max(replies->limit, kept)) return false;
  replies->limit = limit;
  replies->limit_for_writes = std::max(replies->limit_for_writes, limit);
  // The first attempt is freed before, unless much of it stays: a long copy could take a part of
  // the only gap in the heap that has room for the new limit.
  if (kept < kEnoughReplyBytes) std::string(*replies->text, 0, kept).swap(*replies->text);
  // Growing step by step would take more than twice as much.
  std::string raised;
  raised.reserve(limit + kEnoughReplyBytes);
  raised.append(*replies->text, 0, kept);
  replies->text->swap(raised);
  return true;
}

bool Database::ExecuteCommand(Call* call, Replies* replies) {
  ReplyWriter writer(request_.header().protocol, replies->text);
  const std::string_view name = (*call)[0];
  const Command* const command = FindCommand(name);
  const bool writes = command != nullptr && command->kind == CommandKind::kWrite;
  if (command == nullptr || command->execute == nullptr || !FitsArity(*command, call->size()) ||
      (writes && call->index == 0)) {
    writer.Error("ERR '" + std::string(name.substr(0, 128)) + "' cannot be executed here");
    return true;
  }
  // A command that only reads is in the log for the sake of its reply.
  if (replies->text == nullptr && !writes) return true;
  if (writes && keys_.MayHoldMore()) {
    std::optional<uint64_t> bytes = MostAdded(*command, call->arguments);
    if (!bytes.has_value()) {
      const Keyspace::Entry* const copied = call->Find((*call)[1]);
      bytes = copied == nullptr ? 0 : EntryBytes(*copied) + (*call)[2].size();
    }
    // The cluster's limit may be that of a member with more memory.
    keys_.MakeRoom(*bytes, max_memory_ != 0 ? max_memory_ : memory_limit_);
  }
  const size_t size_before = replies->text == nullptr ? 0 : replies->text->size();
  // A write cannot be repeated with a higher limit, as a read is.
  if (writes && size_before > replies->limit) RaiseLimit(size_before, replies);
  const size_t limit = writes ? LimitForWrite(*command, *replies) : replies->limit;
  if (replies->excess == Replies::Excess::kReplaceStrings) {
    writer.set_limit_for_strings(limit);
  } else {
    writer.set_limit(limit);
  }
  call->reply = &writer;
  command->execute(*call);
  call->reply = nullptr;
  if (writer.is_cut() && !writes && RaiseLimit(size_before, replies)) {
    return ExecuteCommand(call, replies);
  }
  const bool is_excess_error = replies->excess == Replies::Excess::kReplace &&
                               size_before > replies->limit &&
                               (writer.is_cut() || (*replies->text)[size_before] == '-');
  const bool is_brief = is_excess_error && ++replies->excess_errors > kMostFullErrors;
  if (!writer.is_cut()) {
    if (!is_brief) return true;
    // Only the kind of the error is left.
    replies->text->resize(replies->text->find_first_of(" \r", size_before));
    replies->text->append("\r\n");
    return true;
  }
  replies->text->resize(size_before);
  // Without exceptions, shrink_to_fit does nothing in libstdc++.
  if (replies->text->capacity() / (size_before < kEnoughReplyBytes ? 2 : 4) > size_before) {
    std::string(*replies->text).swap(*replies->text);
  }
  if (replies->excess == Replies::Excess::kDefer) return false;
  if (is_brief) {
    AppendError(writes ? "ERR executed; reply left out" : "ERR reply left out", replies->text);
    return false;
  }
  const bool says_executed = writes && replies->excess != Replies::Excess::kReplaceStrings;
  AppendError(std::string(says_executed ? "ERR the command was executed, but its" : "ERR the") +
                  " reply is left out, as replies have at most " + std::to_string(limit) +
                  " bytes together: ask for less at a time",
              replies->text);
  return false;
}

}  // namespace redis
