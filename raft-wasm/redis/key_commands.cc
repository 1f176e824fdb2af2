// Keys, whatever is under them.
#include <algorithm>
#include <limits>

#include "raft-wasm/redis/command.h"
#include "raft-wasm/redis/pattern.h"
#include "raft-wasm/redis/scan.h"

namespace redis {
namespace {

std::string_view TypeName(const Object& object) {
  constexpr std::string_view kNames[] = {"string", "hash", "list"};
  static_assert(std::size(kNames) == std::variant_size_v<Value>);
  return kNames[object.value.index()];
}

void Del(const Call& call) {
  int64_t removed = 0;
  for (const std::string_view key : call.arguments.subspan(1)) {
    const Keyspace::Entry* const entry = call.Find(key);
    if (entry == nullptr) continue;
    call.keys->Remove(entry);
    ++removed;
  }
  call.reply->Integer(removed);
}

void Exists(const Call& call) {
  call.reply->Integer(
      std::count_if(call.arguments.begin() + 1, call.arguments.end(),
                    [&call](std::string_view key) { return call.Find(key) != nullptr; }));
}

void Type(const Call& call) {
  const Keyspace::Entry* const entry = call.Find(call[1]);
  call.reply->SimpleString(entry == nullptr ? "none" : TypeName(entry->second));
}

// `since_ms` is what the argument counts from, `unit_ms` what it counts.
void ExpireAfter(const Call& call, uint64_t since_ms, int64_t unit_ms) {
  bool nx = false;
  bool xx = false;
  bool gt = false;
  bool lt = false;
  for (size_t i = 3; i < call.size(); ++i) {
    if (call.Is(i, "NX")) {
      nx = true;
    } else if (call.Is(i, "XX")) {
      xx = true;
    } else if (call.Is(i, "GT")) {
      gt = true;
    } else if (call.Is(i, "LT")) {
      lt = true;
    } else {
      return call.reply->Error("ERR Unsupported option " + std::string(call[i]));
    }
  }
  if (nx && (xx || gt || lt)) {
    return call.reply->Error("ERR NX and XX, GT or LT options at the same time are not compatible");
  }
  if (gt && lt) {
    return call.reply->Error("ERR GT and LT options at the same time are not compatible");
  }
  const std::optional<int64_t> value = call.Integer(2);
  if (!value.has_value()) return;
  constexpr int64_t kMax = std::numeric_limits<int64_t>::max();
  constexpr int64_t kMin = std::numeric_limits<int64_t>::min();
  const auto since = static_cast<int64_t>(since_ms);
  if (*value > kMax / unit_ms || *value < kMin / unit_ms || *value * unit_ms > kMax - since) {
    return call.reply->Error("ERR invalid expire time in '" + Lowercase(call[0]) + "' command");
  }
  // All moments before 1970 are equally past.
  const auto expires_ms = static_cast<uint64_t>(std::max<int64_t>(*value * unit_ms + since, 0));
  const Keyspace::Entry* const entry = call.Find(call[1]);
  if (entry == nullptr) return call.reply->Integer(0);
  // A key that does not expire counts as one that does so last.
  const uint64_t present_ms = entry->second.expires_ms;
  const bool refused = (nx && present_ms != kNever) || (xx && present_ms == kNever) ||
                       (gt && expires_ms <= present_ms) || (lt && expires_ms >= present_ms);
  if (refused) return call.reply->Integer(0);
  if (expires_ms <= call.now_ms) {
    call.keys->Remove(entry);
  } else {
    call.keys->Expire(call.Change(entry), expires_ms);
  }
  call.reply->Integer(1);
}

void Expire(const Call& call) { ExpireAfter(call, call.now_ms, 1000); }
void PExpire(const Call& call) { ExpireAfter(call, call.now_ms, 1); }
void ExpireAt(const Call& call) { ExpireAfter(call, 0, 1000); }
void PExpireAt(const Call& call) { ExpireAfter(call, 0, 1); }

void ReplyWithExpiry(const Call& call, uint64_t since_ms, uint64_t unit_ms) {
  const Keyspace::Entry* const entry = call.Find(call[1]);
  if (entry == nullptr) return call.reply->Integer(-2);
  const uint64_t expires_ms = entry->second.expires_ms;
  if (expires_ms == kNever) return call.reply->Integer(-1);
  // Times take more bits than sizes have in a tab.
  call.reply->Integer(static_cast<int64_t>((expires_ms - since_ms + unit_ms / 2) / unit_ms));
}

void Ttl(const Call& call) { ReplyWithExpiry(call, call.now_ms, 1000); }
void PTtl(const Call& call) { ReplyWithExpiry(call, call.now_ms, 1); }
void ExpireTime(const Call& call) { ReplyWithExpiry(call, 0, 1000); }
void PExpireTime(const Call& call) { ReplyWithExpiry(call, 0, 1); }

void Persist(const Call& call) {
  const Keyspace::Entry* const entry = call.Find(call[1]);
  const bool expires = entry != nullptr && entry->second.expires_ms != kNever;
  if (expires) call.keys->Expire(call.Change(entry), kNever);
  call.reply->Integer(expires ? 1 : 0);
}

// Gives the object under one key to another; the first key must be there.
void Move(const Call& call, const Keyspace::Entry* from, std::string_view to) {
  Keyspace::Entry* const source = call.Change(from);
  call.keys->Rename(source, call.Change(to));
}

void Rename(const Call& call) {
  const Keyspace::Entry* const entry = call.Find(call[1]);
  if (entry == nullptr) return call.reply->Error("ERR no such key");
  if (call[1] != call[2]) Move(call, entry, call[2]);
  call.reply->Ok();
}

void RenameNx(const Call& call) {
  const Keyspace::Entry* const entry = call.Find(call[1]);
  if (entry == nullptr) return call.reply->Error("ERR no such key");
  const bool free = call.Find(call[2]) == nullptr;
  if (free) Move(call, entry, call[2]);
  call.reply->Integer(free ? 1 : 0);
}

void Copy(const Call& call) {
  bool replace = false;
  for (size_t i = 3; i < call.size(); ++i) {
    if (call.Is(i, "REPLACE")) {
      replace = true;
    } else if (call.Is(i, "DB") && i + 1 < call.size()) {
      if (!call.IsDatabase(++i)) return;
    } else {
      return call.reply->Error(kSyntaxError);
    }
  }
  if (call[1] == call[2]) {
    return call.reply->Error("ERR source and destination objects are the same");
  }
  const Keyspace::Entry* const from = call.Find(call[1]);
  const bool copied = from != nullptr && (replace || call.Find(call[2]) == nullptr);
  if (copied) call.Set(call[2], CopyValue(from->second.value), from->second.expires_ms);
  call.reply->Integer(copied ? 1 : 0);
}

void DbSize(const Call& call) { call.reply->Size(call.keys->Count(call.now_ms)); }

void Flush(const Call& call) {
  if (!IsValidFlush(call.arguments)) return call.reply->Error(kSyntaxError);
  call.keys->Clear();
  call.reply->Ok();
}

void ReplyWithKeys(const Call& call, const std::vector<const Keyspace::Entry*>& page) {
  call.reply->Array(page.size());
  for (const Keyspace::Entry* const entry : page) call.reply->BulkString(entry->first.text);
}

void Keys(const Call& call) {
  std::vector<const Keyspace::Entry*> found;
  for (const Keyspace::Entry& entry : call.keys->table()) {
    if (IsExpired(entry.second, call.now_ms) || !Matches(call[1], entry.first.text)) continue;
    found.push_back(&entry);
  }
  ReplyWithKeys(call, found);
}

void Scan(const Call& call) {
  ScanOptions options;
  if (!options.ReadCursor(call, 1) || !options.ReadOptions(call, 2, true)) return;
  const auto exists = [&call](const Keyspace::Entry& entry) {
    return !IsExpired(entry.second, call.now_ms);
  };
  const auto fits = [&options](const Keyspace::Entry& entry) {
    return Matches(options.pattern, entry.first.text) &&
           (options.type.empty() || EqualIgnoringCase(options.type, TypeName(entry.second)));
  };
  std::vector<const Keyspace::Entry*> page;
  const uint64_t next = ScanPage(options, call.keys->table(), exists, fits, &page);
  call.reply->Array(2);
  call.reply->BulkString(std::to_string(next));
  ReplyWithKeys(call, page);
}

void RandomKey(const Call& call) {
  const Table<Object>& table = call.keys->table();
  const auto is_there = [&call](const Keyspace::Entry& entry) {
    return !IsExpired(entry.second, call.now_ms);
  };
  const auto middle = table.lower_bound(PlacedView(call.random >> 12, ""));
  auto found = std::find_if(middle, table.end(), is_there);
  if (found == table.end()) {
    found = std::find_if(table.begin(), middle, is_there);
    if (found == middle) return call.reply->Null();
  }
  call.reply->BulkString(found->first.text);
}

void Watch(const Call& call) {
  for (const std::string_view key : call.arguments.subspan(1)) {
    const Keyspace::Entry* const entry = call.Find(key);
    call.watched->push_back({std::string(key), entry == nullptr ? 0 : entry->second.version});
  }
  call.reply->Ok();
}

using enum CommandKind;

constexpr Command kKeyCommands[] = {
    {"copy", -3, kWrite, 1, 2, 1, "generic", "source destination [DB 0] [REPLACE]",
     "Copies what is under a key.", Copy},
    {"dbsize", 1, kRead, 0, 0, 0, "server", "", "How many keys there are.", DbSize},
    {"del", -2, kWrite, 1, -1, 1, "generic", "key [key ...]", "Removes keys.", Del},
    {"exists", -2, kRead, 1, -1, 1, "generic", "key [key ...]", "How many of the keys are there.",
     Exists},
    {"expire", -3, kWrite, 1, 1, 1, "generic", "key seconds [NX | XX | GT | LT]",
     "Lets a key expire after a while.", Expire},
    {"expireat", -3, kWrite, 1, 1, 1, "generic", "key unix-time-seconds [NX | XX | GT | LT]",
     "Lets a key expire at a moment.", ExpireAt},
    {"expiretime", 2, kRead, 1, 1, 1, "generic", "key", "When a key expires, in seconds.",
     ExpireTime},
    {"flushall", -1, kWrite, 0, 0, 0, "server", "[ASYNC | SYNC]", "Removes all keys.", Flush},
    {"flushdb", -1, kWrite, 0, 0, 0, "server", "[ASYNC | SYNC]", "Removes all keys.", Flush},
    {"keys", 2, kRead, 0, 0, 0, "generic", "pattern", "The keys that fit a pattern.", Keys},
    {"persist", 2, kWrite, 1, 1, 1, "generic", "key", "Lets a key stay.", Persist},
    {"pexpire", -3, kWrite, 1, 1, 1, "generic", "key milliseconds [NX | XX | GT | LT]",
     "Lets a key expire after a while.", PExpire},
    {"pexpireat", -3, kWrite, 1, 1, 1, "generic", "key unix-time-milliseconds [NX | XX | GT | LT]",
     "Lets a key expire at a moment.", PExpireAt},
    {"pexpiretime", 2, kRead, 1, 1, 1, "generic", "key", "When a key expires, in milliseconds.",
     PExpireTime},
    {"pttl", 2, kRead, 1, 1, 1, "generic", "key", "How many milliseconds a key has left.", PTtl},
    {"randomkey", 1, kRead, 0, 0, 0, "generic", "", "Any key.", RandomKey},
    {"rename", 3, kWrite, 1, 2, 1, "generic", "key newkey",
     "Moves what is under a key, over what is under the other.", Rename},
    {"renamenx", 3, kWrite, 1, 2, 1, "generic", "key newkey",
     "Moves what is under a key if the other is not there.", RenameNx},
    {"scan", -2, kRead, 0, 0, 0, "generic", "cursor [MATCH pattern] [COUNT count] [TYPE type]",
     "The keys, page by page.", Scan},
    {"touch", -2, kRead, 1, -1, 1, "generic", "key [key ...]", "How many of the keys are there.",
     Exists},
    {"ttl", 2, kRead, 1, 1, 1, "generic", "key", "How many seconds a key has left.", Ttl},
    {"type", 2, kRead, 1, 1, 1, "generic", "key", "What kind of value is under a key.", Type},
    {"unlink", -2, kWrite, 1, -1, 1, "generic", "key [key ...]", "Removes keys.", Del},
    {"watch", -2, kRead, 1, -1, 1, "transactions", "key [key ...]",
     "Lets the next transaction take place only if the keys do not change.", Watch},
};

}  // namespace

bool IsValidFlush(std::span<const std::string_view> arguments) {
  return arguments.size() == 1 ||
         (arguments.size() == 2 &&
          (EqualIgnoringCase(arguments[1], "SYNC") || EqualIgnoringCase(arguments[1], "ASYNC")));
}

std::span<const Command> KeyCommands() { return kKeyCommands; }

}  // namespace redis
