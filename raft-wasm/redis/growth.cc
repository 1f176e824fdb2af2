#include "raft-wasm/redis/growth.h"

#include <algorithm>
#include <string>
#include <unordered_map>
#include <utility>

#include "raft-wasm/redis/numbers.h"
#include "raft-wasm/redis/sessions.h"

namespace redis {
namespace {

using Words = std::span<const std::string_view>;

// The longest results of INCRBY and INCRBYFLOAT.
constexpr uint64_t kMaxIntegerSize = 20;
constexpr uint64_t kMaxSumSize = 5000;
// Keeps the sums from overflowing, as each COPY may double them.
constexpr uint64_t kBeyondAnyMemory = uint64_t{1} << 56;

// The size up to which SETRANGE extends the string; 0 if it changes nothing.
uint64_t EndOfRange(Words words) {
  const int64_t offset = ParseInteger(words[2]).value_or(-1);
  const uint64_t end = static_cast<uint64_t>(offset) + words[3].size();
  return offset < 0 || words[3].empty() || end > kMaxStringSize ? 0 : end;
}

uint64_t Excess(uint64_t a, uint64_t b) { return a - std::min(a, b); }

// Follows the commands with upper bounds in place of values.
class Forecast {
 public:
  Forecast(const Keyspace& keys, uint64_t now_ms) : keys_(keys), now_ms_(now_ms) {}

  void Follow(const Command& command, Words words);
  uint64_t peak() const { return static_cast<uint64_t>(peak_); }
  bool flushed() const { return flushed_; }

 private:
  // A key that has been written to, and that may exist.
  struct Bounds {
    // Its value is not larger.
    uint64_t most = 0;
    // The part of growth_ that ends with its value. It is less if bytes may have moved elsewhere.
    uint64_t charged = 0;
  };
  // Without value: the key does not exist.
  using Key = std::optional<Bounds>;

  // The key, if it exists and no command has written to it yet.
  const Keyspace::Entry* Untouched(std::string_view name) const {
    return flushed_ || written_.contains(name) ? nullptr : keys_.Find(name, now_ms_);
  }
  template <typename T>
  const T* UntouchedValue(std::string_view name) const {
    const Keyspace::Entry* const entry = Untouched(name);
    return entry == nullptr ? nullptr : As<T>(entry->second.value);
  }
  Key Get(std::string_view name) const;
  void Put(std::string_view name, Key key);
  // The value may be replaced by one of this size.
  void MayReplace(std::string_view name, uint64_t bytes);
  void MayAdd(std::string_view name, uint64_t bytes);
  // The same for a key that may have to be made a Fields or List first.
  template <typename T>
  void MayAddTo(std::string_view name, uint64_t bytes) {
    MayAdd(name, bytes + (UntouchedValue<T>(name) == nullptr ? kContainerBytes : 0));
  }
  // The value may move to a reply or another key, so deleting the key later may free nothing.
  void MayMoveOut(std::string_view name);
  // The longest sum of a number and the argument. Null: the number is unknown.
  static uint64_t SumSize(std::string_view command, const std::string* number, Words words);
  uint64_t FieldGrowth(Words words, size_t i, uint64_t value_size) const;

  void FollowString(std::string_view command, Words words);
  void FollowHash(std::string_view command, Words words);
  void FollowList(std::string_view command, Words words);
  void FollowOther(std::string_view command, Words words);
  void Rename(std::string_view from, std::string_view to, bool replaces);

  const Keyspace& keys_;
  const uint64_t now_ms_;
  std::unordered_map<std::string_view, Key> written_;
  bool flushed_ = false;
  // Whether a command has returned what it removed. Further ones may fail: see Call::MayTake.
  bool has_taken_ = false;
  int64_t sessions_growth_ = 0;
  // Of the keys.
  int64_t growth_ = 0;
  int64_t peak_ = 0;
};

Forecast::Key Forecast::Get(std::string_view name) const {
  if (const auto found = written_.find(name); found != written_.end()) return found->second;
  const Keyspace::Entry* const entry = Untouched(name);
  if (entry == nullptr) return std::nullopt;
  return Bounds{ValueBytes(entry->second.value), ValueBytes(entry->second.value)};
}

void Forecast::Put(std::string_view name, Key key) {
  const Key before = Get(name);
  if (!before.has_value() && !key.has_value()) return;
  if (before.has_value()) growth_ -= static_cast<int64_t>(KeyBytes(name.size()) + before->charged);
  if (key.has_value()) {
    key->most = std::min(key->most, kBeyondAnyMemory);
    growth_ += static_cast<int64_t>(KeyBytes(name.size()) + key->charged);
  }
  written_[name] = key;
}

void Forecast::MayReplace(std::string_view name, uint64_t bytes) {
  const Bounds key = Get(name).value_or(Bounds());
  Put(name, Bounds{std::max(key.most, bytes), std::max(key.charged, bytes)});
}

void Forecast::MayAdd(std::string_view name, uint64_t bytes) {
  const Bounds key = Get(name).value_or(Bounds());
  Put(name, Bounds{key.most + bytes, key.charged + bytes});
}

void Forecast::MayMoveOut(std::string_view name) {
  if (const Key key = Get(name)) written_[name] = Bounds{key->most, 0};
}

uint64_t Forecast::SumSize(std::string_view command, const std::string* number, Words words) {
  if (command.ends_with("float")) {
    if (number == nullptr) return kMaxSumSize;
    return AddDecimals(*number, words.back()).value_or("").size();
  }
  if (number == nullptr) return kMaxIntegerSize;
  // A carry and a sign.
  const size_t digits = std::max(number->size(), command.ends_with("by") ? words.back().size() : 1);
  return std::min<uint64_t>(digits + 2, kMaxIntegerSize);
}

void Forecast::Follow(const Command& command, Words words) {
  if (command.group == "string") {
    FollowString(command.name, words);
  } else if (command.group == "hash") {
    FollowHash(command.name, words);
  } else if (command.group == "list") {
    FollowList(command.name, words);
  } else {
    FollowOther(command.name, words);
  }
  peak_ = std::max(peak_, growth_ + sessions_growth_);
}

void Forecast::FollowString(std::string_view command, Words words) {
  const std::string_view name = words[1];
  const std::string* const text = UntouchedValue<std::string>(name);
  const auto is_get = [](std::string_view option) { return EqualIgnoringCase(option, "GET"); };
  const bool returns_value =
      command == "getdel" || command == "getset" ||
      (command == "set" && std::any_of(words.begin() + 3, words.end(), is_get));
  // Otherwise a transaction could make and return any number of large values.
  if (returns_value && text == nullptr) MayMoveOut(name);
  const bool may_fail = returns_value && std::exchange(has_taken_, true);

  if (command == "mset" || command == "msetnx" || (command == "set" && words.size() == 3)) {
    for (size_t i = 1; words.size() % 2 == 1 && i < words.size(); i += 2) {
      const uint64_t bytes = StringBytes(words[i + 1].size());
      if (command == "msetnx") {
        MayReplace(words[i], bytes);
      } else {
        Put(words[i], Bounds{bytes, bytes});
      }
    }
  } else if (command == "set" || command == "setnx" || command == "getset") {
    MayReplace(name, StringBytes(words[2].size()));
  } else if (command == "setex" || command == "psetex") {
    MayReplace(name, StringBytes(words[3].size()));
  } else if (command == "setrange") {
    if (const uint64_t end = EndOfRange(words); end > 0) MayReplace(name, StringBytes(end));
  } else if (command == "append" && text != nullptr) {
    const uint64_t size = uint64_t{text->size()} + words[2].size();
    if (size <= kMaxStringSize) MayReplace(name, StringBytes(size));
  } else if (command == "append") {
    MayAdd(name, StringBytes(words[2].size() + 16));
  } else if (command.starts_with("incr") || command.starts_with("decr")) {
    MayReplace(name, StringBytes(SumSize(command, text, words)));
  } else if (command == "getdel" && text != nullptr && !may_fail) {
    Put(name, std::nullopt);
  } else {
    Put(name, Get(name));
  }
}

uint64_t Forecast::FieldGrowth(Words words, size_t i, uint64_t value_size) const {
  const std::string* const value = FindField(UntouchedValue<Fields>(words[1]), words[i]);
  return value == nullptr ? FieldBytes(words[i].size(), value_size)
                          : Excess(StringBytes(value_size), StringBytes(value->size()));
}

void Forecast::FollowHash(std::string_view command, Words words) {
  if (command == "hdel") return Put(words[1], Get(words[1]));
  uint64_t bytes = 0;
  if (command.starts_with("hincrby")) {
    const std::string* const number = FindField(UntouchedValue<Fields>(words[1]), words[2]);
    bytes = FieldGrowth(words, 2, SumSize(command, number, words));
  } else {
    for (size_t i = 2; i + 1 < words.size(); i += 2)
      bytes += FieldGrowth(words, i, words[i + 1].size());
  }
  MayAddTo<Fields>(words[1], bytes);
}

void Forecast::FollowList(std::string_view command, Words words) {
  const std::string_view name = words[1];
  if (command == "lmove" || command == "rpoplpush") {
    const Key from = Get(name);
    if (!from.has_value()) return;
    MayAddTo<List>(words[2], 0);
    Bounds to = Get(words[2]).value_or(Bounds());
    if (name != words[2]) to.most += from->most;
    Put(words[2], to);
    MayMoveOut(name);
  } else if (command == "lpop" || command == "rpop") {
    has_taken_ = true;
    MayMoveOut(name);
  } else if (command == "lset") {
    uint64_t replaced = 0;
    if (const List* const list = UntouchedValue<List>(name)) {
      const auto element = FindElement(*list, ParseInteger(words[2]).value_or(0));
      if (element != list->end()) replaced = StringBytes(element->text.size());
    }
    if (Get(name).has_value()) MayAdd(name, Excess(StringBytes(words[3].size()), replaced));
  } else if (command == "lrem" || command == "ltrim") {
    Put(name, Get(name));
  } else {
    uint64_t bytes = 0;
    for (const std::string_view element : words.subspan(command == "linsert" ? 4 : 2)) {
      bytes += ElementBytes(element.size());
    }
    MayAddTo<List>(name, bytes);
  }
}

void Forecast::FollowOther(std::string_view command, Words words) {
  if (command == "raft.session") {
    sessions_growth_ += static_cast<int64_t>(kSessionBytes);
  } else if (command == "del" || command == "unlink") {
    for (const std::string_view name : words.subspan(1)) Put(name, std::nullopt);
  } else if (command.starts_with("flush")) {
    if (!IsValidFlush(words)) return;
    // Unlike clear(), this takes no time for the buckets that an earlier flush has left.
    written_ = decltype(written_)();
    flushed_ = true;
    growth_ = -static_cast<int64_t>(keys_.bytes());
  } else if (command.starts_with("rename")) {
    Rename(words[1], words[2], command == "rename");
  } else if (command == "copy") {
    const Key from = Get(words[1]);
    const bool is_occupied = words.size() == 3 && Untouched(words[2]) != nullptr;
    if (from.has_value() && !is_occupied && words[1] != words[2]) MayReplace(words[2], from->most);
  } else {
    // A change of the expiry may remove the key.
    Put(words[1], Get(words[1]));
  }
}

void Forecast::Rename(std::string_view from, std::string_view to, bool replaces) {
  const Key source = Get(from);
  if (!source.has_value() || from == to || (!replaces && Untouched(to) != nullptr)) return;
  Bounds kept = Get(to).value_or(Bounds());
  if (!replaces && Get(to).has_value()) {
    MayMoveOut(from);
    return Put(to, Bounds{std::max(kept.most, source->most), kept.charged});
  }
  // The old value stays only if the source turns out not to exist.
  if (Untouched(from) != nullptr) kept = Bounds();
  Put(to, Bounds{std::max(kept.most, source->most), std::max(kept.charged, source->charged)});
  Put(from, std::nullopt);
}

// Null unless the words are a write that can be executed.
const Command* FindWrite(Words words) {
  const Command* const command = FindCommand(words[0]);
  const bool writes = command != nullptr && command->kind == CommandKind::kWrite;
  return writes && FitsArity(*command, words.size()) ? command : nullptr;
}

}  // namespace

std::optional<uint64_t> MostAdded(const Command& command, Words words) {
  const std::string_view name = command.name;
  if (name == "copy") return std::nullopt;
  if (name.starts_with("rename")) {
    return Excess(StringBytes(words[2].size()), StringBytes(words[1].size()));
  }
  if (!MayGrow(command)) return 0;
  // A new key with a container or a number, and for each argument an element, or half of a key or a
  // field. The sum also covers the rounding of APPEND.
  uint64_t bytes = kKeyBytes + kContainerBytes;
  for (const std::string_view word : words.subspan(1))
    bytes += kKeyBytes / 2 + StringBytes(word.size());
  if (name == "setrange") bytes += EndOfRange(words);
  if (name.ends_with("float")) bytes += kMaxSumSize;
  return bytes;
}

std::optional<uint64_t> MostAdded(Request* request) {
  uint64_t sum = 0;
  while (request->size() > 0) {
    const Words words = request->Take();
    const Command* const command = FindWrite(words);
    const std::optional<uint64_t> bytes = command == nullptr ? 0 : MostAdded(*command, words);
    if (!bytes.has_value()) return std::nullopt;
    sum += *bytes;
  }
  return sum;
}

uint64_t ForecastGrowth(const Keyspace& keys, uint64_t now_ms, uint64_t enough, Request* request,
                        bool* flushes) {
  Forecast forecast(keys, now_ms);
  while (request->size() > 0 && forecast.peak() <= std::min(enough, kBeyondAnyMemory)) {
    const Words words = request->Take();
    if (const Command* const command = FindWrite(words)) forecast.Follow(*command, words);
  }
  *flushes = forecast.flushed();
  return forecast.peak();
}

}  // namespace redis
