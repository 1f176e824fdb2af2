// Strings, also as numbers.
#include <algorithm>
#include <limits>

#include "raft-wasm/redis/command.h"

namespace redis {
namespace {

constexpr int64_t kMaxInteger = std::numeric_limits<int64_t>::max();
constexpr int64_t kMinInteger = std::numeric_limits<int64_t>::min();

// When a string is to expire, as SET and GETEX are told.
class ExpiryOption {
 public:
  enum class Other { kNone, kKeepTtl, kPersist };

  // `other` is what may be there in place of a time.
  explicit ExpiryOption(Other other = Other::kNone) : other_(other) {}

  // Takes the option at *i, of which there may be one, and its value. False if it is none of these.
  bool Take(const Call& call, size_t* i) {
    const bool is_other = (other_ == Other::kKeepTtl && call.Is(*i, "KEEPTTL")) ||
                          (other_ == Other::kPersist && call.Is(*i, "PERSIST"));
    if (is_other) {
      has_other_ = true;
      return unit_.empty();
    }
    for (const std::string_view unit : {"EX", "PX", "EXAT", "PXAT"}) {
      if (!call.Is(*i, unit)) continue;
      if (has_other_ || (!unit_.empty() && unit_ != unit) || *i + 1 == call.size()) return false;
      unit_ = unit;
      value_ = call[++*i];
      return true;
    }
    return false;
  }
  // Finds out what time was meant, for the command of this name. False if there is no such time,
  // which has been answered.
  bool Evaluate(const Call& call, std::string_view command) {
    if (unit_.empty()) return true;
    const std::optional<int64_t> value = ParseInteger(value_);
    if (!value.has_value()) {
      call.reply->Error(kNotAnInteger);
      return false;
    }
    const int64_t scale = unit_.starts_with("EX") ? 1000 : 1;
    const int64_t since = unit_.ends_with("AT") ? 0 : static_cast<int64_t>(call.now_ms);
    if (*value <= 0 || *value > (kMaxInteger - since) / scale) {
      call.reply->Error("ERR invalid expire time in '" + std::string(command) + "' command");
      return false;
    }
    expires_ms_ = static_cast<uint64_t>(*value * scale + since);
    return true;
  }

  bool has_other() const { return has_other_; }
  bool has_time() const { return !unit_.empty(); }
  uint64_t expires_ms() const { return expires_ms_; }

 private:
  const Other other_;
  bool has_other_ = false;
  std::string_view unit_;
  std::string_view value_;
  uint64_t expires_ms_ = kNever;
};

void Get(const Call& call) {
  const std::string* value;
  if (call.Get(call[1], &value)) call.ReplyWith(value);
}

// Answers with the string, or null, that the command is about to remove or replace. False if it
// must not, which has been answered.
bool ReturnOldValue(const Call& call) {
  const std::string* value;
  if (!call.Get(call[1], &value)) return false;
  if (value != nullptr && !call.MayTake(value->size())) return false;
  call.ReplyWith(value);
  return true;
}

void Set(const Call& call) {
  bool if_absent = false;
  bool if_present = false;
  bool get = false;
  ExpiryOption expiry(ExpiryOption::Other::kKeepTtl);
  for (size_t i = 3; i < call.size(); ++i) {
    if (call.Is(i, "NX") && !if_present) {
      if_absent = true;
    } else if (call.Is(i, "XX") && !if_absent) {
      if_present = true;
    } else if (call.Is(i, "GET")) {
      get = true;
    } else if (!expiry.Take(call, &i)) {
      return call.reply->Error(kSyntaxError);
    }
  }
  if (!expiry.Evaluate(call, "set")) return;
  uint64_t expires_ms = expiry.expires_ms();
  if (if_absent || if_present || get || expiry.has_other()) {
    if (get && !ReturnOldValue(call)) return;
    const Keyspace::Entry* const present = call.Find(call[1]);
    if (present == nullptr ? if_present : if_absent) {
      if (!get) call.reply->Null();
      return;
    }
    if (expiry.has_other() && present != nullptr) expires_ms = present->second.expires_ms;
  }
  call.Set(call[1], std::string(call[2]), expires_ms);
  if (!get) call.reply->Ok();
}

void SetNx(const Call& call) {
  const bool absent = call.Find(call[1]) == nullptr;
  if (absent) call.Set(call[1], std::string(call[2]));
  call.reply->Integer(absent ? 1 : 0);
}

void SetWithExpiry(const Call& call, std::string_view unit, std::string_view name) {
  ExpiryOption expiry;
  const std::string_view option[] = {unit, call[2]};
  Call options = call;
  options.arguments = option;
  size_t i = 0;
  expiry.Take(options, &i);
  if (!expiry.Evaluate(call, name)) return;
  call.Set(call[1], std::string(call[3]), expiry.expires_ms());
  call.reply->Ok();
}
void SetEx(const Call& call) { SetWithExpiry(call, "EX", "setex"); }
void PSetEx(const Call& call) { SetWithExpiry(call, "PX", "psetex"); }

void GetSet(const Call& call) {
  if (ReturnOldValue(call)) call.Set(call[1], std::string(call[2]));
}

void GetDel(const Call& call) {
  if (!ReturnOldValue(call)) return;
  if (const Keyspace::Entry* const entry = call.Find(call[1])) call.keys->Remove(entry);
}

void GetEx(const Call& call) {
  ExpiryOption expiry(ExpiryOption::Other::kPersist);
  for (size_t i = 2; i < call.size(); ++i) {
    if (!expiry.Take(call, &i)) return call.reply->Error(kSyntaxError);
  }
  const std::string* value;
  if (!call.Get(call[1], &value)) return;
  if (value == nullptr) return call.reply->Null();
  if (!expiry.Evaluate(call, "getex")) return;
  call.reply->BulkString(*value);
  if (!expiry.has_time() && !expiry.has_other()) return;
  const Keyspace::Entry* const entry = call.Find(call[1]);
  if (entry->second.expires_ms == expiry.expires_ms()) return;
  call.keys->Expire(call.Change(entry), expiry.expires_ms());
}

void StrLen(const Call& call) {
  const std::string* value;
  if (call.Get(call[1], &value)) call.reply->Size(value == nullptr ? 0 : value->size());
}

void Append(const Call& call) {
  const std::string* value;
  if (!call.Get(call[1], &value)) return;
  const size_t size = value == nullptr ? 0 : value->size();
  if (size + call[2].size() > kMaxStringSize) return call.reply->Error(kTooLong);
  call.keys->Overwrite(call.Change(call[1]), size, call[2]);
  call.reply->Size(size + call[2].size());
}

void GetRange(const Call& call) {
  std::optional<int64_t> begin = call.Integer(2);
  if (!begin.has_value()) return;
  std::optional<int64_t> end = call.Integer(3);
  if (!end.has_value()) return;
  const std::string* value;
  if (!call.Get(call[1], &value)) return;
  const int64_t size = value == nullptr ? 0 : static_cast<int64_t>(value->size());
  // What lies before the beginning counts as the beginning, but no range is turned round.
  if (*begin < 0 && *end < 0 && *begin > *end) return call.reply->BulkString("");
  if (*begin < 0) *begin = std::max<int64_t>(*begin + size, 0);
  if (*end < 0) *end = std::max<int64_t>(*end + size, 0);
  *end = std::min(*end, size - 1);
  if (*begin > *end) return call.reply->BulkString("");
  call.reply->BulkString(std::string_view(*value).substr(static_cast<size_t>(*begin),
                                                         static_cast<size_t>(*end - *begin + 1)));
}

void SetRange(const Call& call) {
  const std::optional<int64_t> offset = call.Integer(2);
  if (!offset.has_value()) return;
  if (*offset < 0) return call.reply->Error("ERR offset is out of range");
  const std::string* value;
  if (!call.Get(call[1], &value)) return;
  const std::string_view part = call[3];
  if (part.empty()) return call.reply->Size(value == nullptr ? 0 : value->size());
  if (static_cast<uint64_t>(*offset) + part.size() > kMaxStringSize) {
    return call.reply->Error(kTooLong);
  }
  Keyspace::Entry* const entry = call.Change(call[1]);
  call.keys->Overwrite(entry, static_cast<size_t>(*offset), part);
  call.reply->Size(As<std::string>(entry->second.value)->size());
}

void MGet(const Call& call) {
  call.reply->Array(call.size() - 1);
  for (size_t i = 1; i < call.size(); ++i) {
    const Keyspace::Entry* const entry = call.Find(call[i]);
    call.ReplyWith(entry == nullptr ? nullptr : As<std::string>(entry->second.value));
  }
}

void SetAll(const Call& call) {
  for (size_t i = 1; i < call.size(); i += 2) call.Set(call[i], std::string(call[i + 1]));
}

void MSet(const Call& call) {
  if (call.size() % 2 == 0) {
    return call.reply->Error("ERR wrong number of arguments for 'mset' command");
  }
  SetAll(call);
  call.reply->Ok();
}

void MSetNx(const Call& call) {
  if (call.size() % 2 == 0) {
    return call.reply->Error("ERR wrong number of arguments for 'msetnx' command");
  }
  for (size_t i = 1; i < call.size(); i += 2) {
    if (call.Find(call[i]) != nullptr) return call.reply->Integer(0);
  }
  SetAll(call);
  call.reply->Integer(1);
}

void Increase(const Call& call, int64_t increment) {
  const std::string* value;
  if (!call.Get(call[1], &value)) return;
  const std::optional<int64_t> present = value == nullptr ? 0 : ParseInteger(*value);
  if (!present.has_value()) return call.reply->Error(kNotAnInteger);
  const std::optional<int64_t> sum = AddIntegers(*present, increment);
  if (!sum.has_value()) return call.reply->Error(kOverflow);
  call.keys->SetValue(call.Change(call[1]), std::to_string(*sum));
  call.reply->Integer(*sum);
}

void Incr(const Call& call) { Increase(call, 1); }
void Decr(const Call& call) { Increase(call, -1); }
void IncrBy(const Call& call) {
  if (const std::optional<int64_t> increment = call.Integer(2)) Increase(call, *increment);
}
void DecrBy(const Call& call) {
  const std::optional<int64_t> decrement = call.Integer(2);
  if (!decrement.has_value()) return;
  if (*decrement == kMinInteger) return call.reply->Error("ERR decrement would overflow");
  Increase(call, -*decrement);
}

void IncrByFloat(const Call& call) {
  const std::string* value;
  if (!call.Get(call[1], &value)) return;
  const std::string_view present = value == nullptr ? "0" : std::string_view(*value);
  const std::optional<std::string> sum = AddDecimals(FiniteOr0(present), FiniteOr0(call[2]));
  if (!sum.has_value()) return call.reply->Error(kNotAFloat);
  if (IsInfinity(present) || IsInfinity(call[2])) return call.reply->Error(kInfinite);
  call.keys->SetValue(call.Change(call[1]), *sum);
  call.reply->BulkString(*sum);
}

using enum CommandKind;

constexpr Command kStringCommands[] = {
    {"append", 3, kWrite, 1, 1, 1, "string", "key value", "Adds to the end of a string.", Append},
    {"decr", 2, kWrite, 1, 1, 1, "string", "key", "Subtracts one from a number.", Decr},
    {"decrby", 3, kWrite, 1, 1, 1, "string", "key decrement", "Subtracts from a number.", DecrBy},
    {"get", 2, kRead, 1, 1, 1, "string", "key", "The string under a key.", Get},
    {"getdel", 2, kWrite, 1, 1, 1, "string", "key", "Removes a string and returns it.", GetDel},
    {"getex", -2, kWrite, 1, 1, 1, "string",
     "key [EX seconds | PX milliseconds | EXAT unix-time-seconds | PXAT unix-time-milliseconds | "
     "PERSIST]",
     "A string, whose expiry is changed.", GetEx},
    {"getrange", 4, kRead, 1, 1, 1, "string", "key start end", "Part of a string.", GetRange},
    {"getset", 3, kWrite, 1, 1, 1, "string", "key value", "Replaces a string and returns the old.",
     GetSet},
    {"incr", 2, kWrite, 1, 1, 1, "string", "key", "Adds one to a number.", Incr},
    {"incrby", 3, kWrite, 1, 1, 1, "string", "key increment", "Adds to a number.", IncrBy},
    {"incrbyfloat", 3, kWrite, 1, 1, 1, "string", "key increment",
     "Adds to a number with decimals.", IncrByFloat},
    {"mget", -2, kRead, 1, -1, 1, "string", "key [key ...]", "The strings under several keys.",
     MGet},
    {"mset", -3, kWrite, 1, -1, 2, "string", "key value [key value ...]", "Sets several strings.",
     MSet},
    {"msetnx", -3, kWrite, 1, -1, 2, "string", "key value [key value ...]",
     "Sets several strings if none of the keys is there.", MSetNx},
    {"psetex", 4, kWrite, 1, 1, 1, "string", "key milliseconds value",
     "Sets a string that expires.", PSetEx},
    {"set", -3, kWrite, 1, 1, 1, "string",
     "key value [NX | XX] [GET] [EX seconds | PX milliseconds | EXAT unix-time-seconds | PXAT "
     "unix-time-milliseconds | KEEPTTL]",
     "Sets a string.", Set},
    {"setex", 4, kWrite, 1, 1, 1, "string", "key seconds value", "Sets a string that expires.",
     SetEx},
    {"setnx", 3, kWrite, 1, 1, 1, "string", "key value", "Sets a string if the key is not there.",
     SetNx},
    {"setrange", 4, kWrite, 1, 1, 1, "string", "key offset value", "Writes over part of a string.",
     SetRange},
    {"strlen", 2, kRead, 1, 1, 1, "string", "key", "The length of a string.", StrLen},
    {"substr", 4, kRead, 1, 1, 1, "string", "key start end", "Part of a string.", GetRange},
};

}  // namespace

std::span<const Command> StringCommands() { return kStringCommands; }

}  // namespace redis
