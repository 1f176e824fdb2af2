// Hashes: strings under the fields of one key.
#include <algorithm>

#include "raft-wasm/redis/command.h"
#include "raft-wasm/redis/pattern.h"
#include "raft-wasm/redis/scan.h"

namespace redis {
namespace {

// Sets all fields that the command names. Returns how many were not there; nothing if the key has
// another type, which has been answered.
std::optional<int64_t> SetFields(const Call& call) {
  const Fields* fields;
  if (!call.Get(call[1], &fields)) return std::nullopt;
  Keyspace::Entry* const entry = call.Obtain<Fields>(call[1]);
  int64_t added = 0;
  for (size_t i = 2; i < call.size(); i += 2) {
    added += call.keys->SetField(entry, call[i], call[i + 1]) ? 1 : 0;
  }
  return added;
}

void HSet(const Call& call) {
  if (call.size() % 2 != 0) {
    return call.reply->Error("ERR wrong number of arguments for 'hset' command");
  }
  if (const std::optional<int64_t> added = SetFields(call)) call.reply->Integer(*added);
}

void HMSet(const Call& call) {
  if (call.size() % 2 != 0) {
    return call.reply->Error("ERR wrong number of arguments for 'hmset' command");
  }
  if (SetFields(call).has_value()) call.reply->Ok();
}

void HSetNx(const Call& call) {
  const Fields* fields;
  if (!call.Get(call[1], &fields)) return;
  const bool absent = FindField(fields, call[2]) == nullptr;
  if (absent) SetFields(call);
  call.reply->Integer(absent ? 1 : 0);
}

void HGet(const Call& call) {
  const Fields* fields;
  if (call.Get(call[1], &fields)) call.ReplyWith(FindField(fields, call[2]));
}

void HMGet(const Call& call) {
  const Fields* fields;
  if (!call.Get(call[1], &fields)) return;
  call.reply->Array(call.size() - 2);
  for (size_t i = 2; i < call.size(); ++i) call.ReplyWith(FindField(fields, call[i]));
}

void HDel(const Call& call) {
  const Fields* fields;
  if (!call.Get(call[1], &fields)) return;
  size_t removed = 0;
  Keyspace::Entry* entry = nullptr;
  for (size_t i = 2; i < call.size() && fields != nullptr; ++i) {
    const auto found = fields->find(PlacedView(call[i]));
    if (found == fields->end()) continue;
    if (entry == nullptr) entry = call.Change(call[1]);
    call.keys->EraseField(entry, found);
    ++removed;
  }
  if (entry != nullptr && fields->empty()) call.keys->Remove(entry);
  call.reply->Size(removed);
}

void HExists(const Call& call) {
  const Fields* fields;
  if (!call.Get(call[1], &fields)) return;
  call.reply->Integer(FindField(fields, call[2]) == nullptr ? 0 : 1);
}

void HLen(const Call& call) {
  const Fields* fields;
  if (call.Get(call[1], &fields)) call.reply->Size(fields == nullptr ? 0 : fields->size());
}

void HStrLen(const Call& call) {
  const Fields* fields;
  if (!call.Get(call[1], &fields)) return;
  const std::string* const value = FindField(fields, call[2]);
  call.reply->Size(value == nullptr ? 0 : value->size());
}

void HGetAll(const Call& call) {
  const Fields* fields;
  if (!call.Get(call[1], &fields)) return;
  if (fields == nullptr) return call.reply->Map(0);
  call.reply->Map(fields->size());
  for (const auto& [field, value] : *fields) {
    if (call.reply->is_cut()) return;
    call.reply->BulkString(field.text);
    call.reply->BulkString(value.text);
  }
}

void HKeys(const Call& call) {
  const Fields* fields;
  if (!call.Get(call[1], &fields)) return;
  if (fields == nullptr) return call.reply->Array(0);
  call.reply->Array(fields->size());
  for (const auto& [field, value] : *fields) {
    if (call.reply->is_cut()) return;
    call.reply->BulkString(field.text);
  }
}

void HVals(const Call& call) {
  const Fields* fields;
  if (!call.Get(call[1], &fields)) return;
  if (fields == nullptr) return call.reply->Array(0);
  call.reply->Array(fields->size());
  for (const auto& [field, value] : *fields) {
    if (call.reply->is_cut()) return;
    call.reply->BulkString(value.text);
  }
}

void SetField(const Call& call, std::string_view value) {
  call.keys->SetField(call.Obtain<Fields>(call[1]), call[2], value);
}

void HIncrBy(const Call& call) {
  const std::optional<int64_t> increment = call.Integer(3);
  if (!increment.has_value()) return;
  const Fields* fields;
  if (!call.Get(call[1], &fields)) return;
  const std::string* const value = FindField(fields, call[2]);
  const std::optional<int64_t> present = value == nullptr ? 0 : ParseInteger(*value);
  if (!present.has_value()) return call.reply->Error("ERR hash value is not an integer");
  const std::optional<int64_t> sum = AddIntegers(*present, *increment);
  if (!sum.has_value()) return call.reply->Error(kOverflow);
  SetField(call, std::to_string(*sum));
  call.reply->Integer(*sum);
}

void HIncrByFloat(const Call& call) {
  if (IsInfinity(call[3])) return call.reply->Error("ERR value is NaN or Infinity");
  if (!AddDecimals("0", call[3]).has_value()) return call.reply->Error(kNotAFloat);
  const Fields* fields;
  if (!call.Get(call[1], &fields)) return;
  const std::string* const value = FindField(fields, call[2]);
  const std::string_view present = value == nullptr ? "0" : std::string_view(*value);
  const std::optional<std::string> sum = AddDecimals(FiniteOr0(present), call[3]);
  if (!sum.has_value()) return call.reply->Error("ERR hash value is not a float");
  if (IsInfinity(present)) return call.reply->Error(kInfinite);
  SetField(call, *sum);
  call.reply->BulkString(*sum);
}

void HScan(const Call& call) {
  ScanOptions options;
  if (!options.ReadCursor(call, 2)) return;
  const Fields* fields;
  if (!call.Get(call[1], &fields)) return;
  std::vector<const Fields::value_type*> page;
  uint64_t next = 0;
  if (fields != nullptr) {
    if (!options.ReadOptions(call, 3, false)) return;
    const auto fits = [&options](const Fields::value_type& field) {
      return Matches(options.pattern, field.first.text);
    };
    const auto exists = [](const Fields::value_type&) { return true; };
    next = ScanPage(options, *fields, exists, fits, &page);
  }
  call.reply->Array(2);
  call.reply->BulkString(std::to_string(next));
  call.reply->Array(2 * page.size());
  for (const Fields::value_type* const field : page) {
    call.reply->BulkString(field->first.text);
    call.reply->BulkString(field->second.text);
  }
}

using enum CommandKind;

constexpr Command kHashCommands[] = {
    {"hdel", -3, kWrite, 1, 1, 1, "hash", "key field [field ...]", "Removes fields.", HDel},
    {"hexists", 3, kRead, 1, 1, 1, "hash", "key field", "Whether there is such a field.", HExists},
    {"hget", 3, kRead, 1, 1, 1, "hash", "key field", "The string in a field.", HGet},
    {"hgetall", 2, kRead, 1, 1, 1, "hash", "key", "All fields and their strings.", HGetAll},
    {"hincrby", 4, kWrite, 1, 1, 1, "hash", "key field increment", "Adds to a number.", HIncrBy},
    {"hincrbyfloat", 4, kWrite, 1, 1, 1, "hash", "key field increment",
     "Adds to a number with decimals.", HIncrByFloat},
    {"hkeys", 2, kRead, 1, 1, 1, "hash", "key", "All fields.", HKeys},
    {"hlen", 2, kRead, 1, 1, 1, "hash", "key", "How many fields there are.", HLen},
    {"hmget", -3, kRead, 1, 1, 1, "hash", "key field [field ...]", "The strings in some fields.",
     HMGet},
    {"hmset", -4, kWrite, 1, 1, 1, "hash", "key field value [field value ...]", "Sets fields.",
     HMSet},
    {"hscan", -3, kRead, 1, 1, 1, "hash", "key cursor [MATCH pattern] [COUNT count]",
     "The fields and their strings, page by page.", HScan},
    {"hset", -4, kWrite, 1, 1, 1, "hash", "key field value [field value ...]", "Sets fields.",
     HSet},
    {"hsetnx", 4, kWrite, 1, 1, 1, "hash", "key field value", "Sets a field if it is not there.",
     HSetNx},
    {"hstrlen", 3, kRead, 1, 1, 1, "hash", "key field", "The length of a string.", HStrLen},
    {"hvals", 2, kRead, 1, 1, 1, "hash", "key", "The strings in all fields.", HVals},
};

}  // namespace

std::span<const Command> HashCommands() { return kHashCommands; }

}  // namespace redis
