// Lists of strings.
#include <algorithm>
#include <iterator>
#include <limits>
#include <string>
#include <utility>

#include "raft-wasm/redis/command.h"

namespace redis {
namespace {

constexpr std::string_view kNoSuchKey = "ERR no such key";
constexpr std::string_view kOutOfRange = "ERR value is out of range, must be positive";

// Ends a change of a list. If it is empty the key goes.
void RemoveIfEmpty(const Call& call, const Keyspace::Entry* entry) {
  if (As<List>(entry->second.value)->empty()) call.keys->Remove(entry);
}

void PushElement(const Call& call, Keyspace::Entry* entry, bool left, std::string text) {
  const List* const list = As<List>(entry->second.value);
  call.keys->InsertElement(entry, left ? list->begin() : list->end(), std::move(text));
}

void Push(const Call& call, bool left, bool only_if_present) {
  const List* list;
  if (!call.Get(call[1], &list)) return;
  if (list == nullptr && only_if_present) return call.reply->Integer(0);
  Keyspace::Entry* const entry = call.Obtain<List>(call[1]);
  for (const std::string_view element : call.arguments.subspan(2)) {
    PushElement(call, entry, left, std::string(element));
  }
  call.reply->Size(As<List>(entry->second.value)->size());
}

void LPush(const Call& call) { Push(call, true, false); }
void RPush(const Call& call) { Push(call, false, false); }
void LPushX(const Call& call) { Push(call, true, true); }
void RPushX(const Call& call) { Push(call, false, true); }

// A bound of the reply that has the first or last `count` elements.
uint64_t MostReplyBytes(const List& list, bool first, size_t count) {
  constexpr uint64_t kFramingBytes = 13;
  uint64_t bytes = kFramingBytes;
  auto next = first ? list.begin() : list.end();
  for (size_t i = 0; i < count; ++i)
    bytes += kFramingBytes + (first ? next++ : --next)->text.size();
  return bytes;
}

void Pop(const Call& call, bool left) {
  if (call.size() > 3) {
    return call.reply->Error("ERR wrong number of arguments for '" + Lowercase(call[0]) +
                             "' command");
  }
  const bool counted = call.size() == 3;
  int64_t count = 1;
  if (counted) {
    const std::optional<int64_t> value = ParseInteger(call[2]);
    if (!value.has_value() || *value < 0) return call.reply->Error(kOutOfRange);
    count = *value;
  }
  const List* list;
  if (!call.Get(call[1], &list)) return;
  if (list == nullptr) return counted ? call.reply->NullArray() : call.reply->Null();
  const auto taken =
      static_cast<size_t>(std::min<uint64_t>(static_cast<uint64_t>(count), list->size()));
  if (taken > 0) {
    const uint64_t bytes = MostReplyBytes(*list, left, taken);
    if (!call.MayTake(bytes)) return;
    if (taken > 1) call.reply->Expect(bytes);
  }
  if (counted) call.reply->Array(taken);
  if (taken == 0) return;
  Keyspace::Entry* const entry = call.Change(call[1]);
  for (size_t i = 0; i < taken; ++i) {
    const auto element = left ? list->begin() : std::prev(list->end());
    call.reply->BulkString(element->text);
    call.keys->EraseElements(entry, element, std::next(element));
  }
  RemoveIfEmpty(call, entry);
}

void LPop(const Call& call) { Pop(call, true); }
void RPop(const Call& call) { Pop(call, false); }

void LLen(const Call& call) {
  const List* list;
  if (call.Get(call[1], &list)) call.reply->Size(list == nullptr ? 0 : list->size());
}

// A range as LRANGE and LTRIM take it; empty if begin is end.
struct Range {
  size_t begin = 0;
  size_t end = 0;
};
Range Clip(int64_t first, int64_t last, size_t size) {
  const auto count = static_cast<int64_t>(size);
  if (first < 0) first = std::max<int64_t>(first + count, 0);
  if (last < 0) last += count;
  last = std::min(last, count - 1);
  if (first > last) return {};
  return {static_cast<size_t>(first), static_cast<size_t>(last + 1)};
}

void LRange(const Call& call) {
  const std::optional<int64_t> first = call.Integer(2);
  if (!first.has_value()) return;
  const std::optional<int64_t> last = call.Integer(3);
  if (!last.has_value()) return;
  const List* list;
  if (!call.Get(call[1], &list)) return;
  if (list == nullptr) return call.reply->Array(0);
  const Range range = Clip(*first, *last, list->size());
  call.reply->Array(range.end - range.begin);
  auto element = ElementAt(*list, range.begin);
  for (size_t i = range.begin; i < range.end && !call.reply->is_cut(); ++i) {
    call.reply->BulkString((element++)->text);
  }
}

void LTrim(const Call& call) {
  const std::optional<int64_t> first = call.Integer(2);
  if (!first.has_value()) return;
  const std::optional<int64_t> last = call.Integer(3);
  if (!last.has_value()) return;
  const List* list;
  if (!call.Get(call[1], &list)) return;
  if (list != nullptr) {
    const Range range = Clip(*first, *last, list->size());
    Keyspace::Entry* const entry = call.Change(call[1]);
    call.keys->EraseElements(entry, ElementAt(*list, range.end), list->end());
    call.keys->EraseElements(entry, list->begin(), ElementAt(*list, range.begin));
    RemoveIfEmpty(call, entry);
  }
  call.reply->Ok();
}

void LIndex(const Call& call) {
  const List* list;
  if (!call.Get(call[1], &list)) return;
  if (list == nullptr) return call.reply->Null();
  const std::optional<int64_t> index = call.Integer(2);
  if (!index.has_value()) return;
  const auto element = FindElement(*list, *index);
  if (element == list->end()) return call.reply->Null();
  call.reply->BulkString(element->text);
}

void LSet(const Call& call) {
  const List* list;
  if (!call.Get(call[1], &list)) return;
  if (list == nullptr) return call.reply->Error(kNoSuchKey);
  const std::optional<int64_t> index = call.Integer(2);
  if (!index.has_value()) return;
  const auto element = FindElement(*list, *index);
  if (element == list->end()) return call.reply->Error("ERR index out of range");
  Keyspace::Entry* const entry = call.Change(call[1]);
  call.keys->InsertElement(entry, element, std::string(call[3]));
  call.keys->EraseElements(entry, element, std::next(element));
  call.reply->Ok();
}

void LInsert(const Call& call) {
  const bool after = call.Is(2, "AFTER");
  if (!after && !call.Is(2, "BEFORE")) return call.reply->Error(kSyntaxError);
  const List* list;
  if (!call.Get(call[1], &list)) return;
  if (list == nullptr) return call.reply->Integer(0);
  const auto place = std::find_if(list->begin(), list->end(), [&call](const Element& element) {
    return element.text == call[3];
  });
  if (place == list->end()) return call.reply->Integer(-1);
  call.keys->InsertElement(call.Change(call[1]), after ? std::next(place) : place,
                           std::string(call[4]));
  call.reply->Size(list->size());
}

void LRem(const Call& call) {
  const std::optional<int64_t> count = call.Integer(2);
  if (!count.has_value()) return;
  const List* list;
  if (!call.Get(call[1], &list)) return;
  if (list == nullptr) return call.reply->Integer(0);
  // A negative number takes them from the end; 0 takes all.
  const bool backwards = *count < 0;
  uint64_t left = backwards ? -static_cast<uint64_t>(*count) : static_cast<uint64_t>(*count);
  if (left == 0) left = std::numeric_limits<uint64_t>::max();
  const size_t size = list->size();
  Keyspace::Entry* entry = nullptr;
  auto next = backwards ? list->end() : list->begin();
  while (left > 0 && next != (backwards ? list->begin() : list->end())) {
    const auto element = backwards ? std::prev(next) : next;
    if (element->text != call[3]) {
      next = backwards ? element : std::next(element);
      continue;
    }
    if (entry == nullptr) entry = call.Change(call[1]);
    next = std::next(element);
    call.keys->EraseElements(entry, element, next);
    --left;
  }
  const size_t removed = size - list->size();
  if (entry != nullptr) RemoveIfEmpty(call, entry);
  call.reply->Size(removed);
}

void MoveElement(const Call& call, bool from_left, bool to_left) {
  const List* from;
  if (!call.Get(call[1], &from)) return;
  if (from == nullptr) return call.reply->Null();
  const List* to;
  if (!call.Get(call[2], &to)) return;
  Keyspace::Entry* const source = call.Change(call[1]);
  Keyspace::Entry* const destination = call.Obtain<List>(call[2]);
  const auto element = from_left ? from->begin() : std::prev(from->end());
  call.reply->BulkString(element->text);
  PushElement(call, destination, to_left, call.keys->TakeElement(source, element));
  RemoveIfEmpty(call, source);
}

void RPopLPush(const Call& call) { MoveElement(call, false, true); }

void LMove(const Call& call) {
  for (const size_t i : {3, 4}) {
    if (!call.Is(i, "LEFT") && !call.Is(i, "RIGHT")) return call.reply->Error(kSyntaxError);
  }
  MoveElement(call, call.Is(3, "LEFT"), call.Is(4, "LEFT"));
}

void LPos(const Call& call) {
  int64_t rank = 1;
  std::optional<int64_t> count;
  int64_t max_compared = 0;
  for (size_t i = 3; i < call.size(); i += 2) {
    if (i + 1 == call.size()) return call.reply->Error(kSyntaxError);
    const bool is_rank = call.Is(i, "RANK");
    const bool is_count = call.Is(i, "COUNT");
    if (!is_rank && !is_count && !call.Is(i, "MAXLEN")) return call.reply->Error(kSyntaxError);
    const std::optional<int64_t> value = ParseInteger(call[i + 1]);
    if (is_rank) {
      if (!value.has_value()) return call.reply->Error(kNotAnInteger);
      if (*value == 0) {
        return call.reply->Error(
            "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or "
            "use negative to start from the end of the list");
      }
      rank = *value;
    } else if (value.value_or(-1) < 0) {
      return call.reply->Error(is_count ? "ERR COUNT can't be negative"
                                        : "ERR MAXLEN can't be negative");
    } else {
      (is_count ? count.emplace() : max_compared) = *value;
    }
  }
  const List* list;
  if (!call.Get(call[1], &list)) return;
  const bool backwards = rank < 0;
  int64_t skipped = backwards ? -(rank + 1) : rank - 1;
  const size_t size = list == nullptr ? 0 : list->size();
  const size_t compared =
      max_compared == 0
          ? size
          : static_cast<size_t>(std::min<uint64_t>(static_cast<uint64_t>(max_compared), size));
  const uint64_t wanted = count.value_or(1) == 0 ? size : static_cast<uint64_t>(count.value_or(1));
  std::vector<size_t> found;
  auto next = list == nullptr ? List::const_iterator() : backwards ? list->end() : list->begin();
  for (size_t i = 0; i < compared && found.size() < wanted; ++i) {
    const std::string& element = (backwards ? --next : next++)->text;
    if (element != call[2] || skipped-- > 0) continue;
    found.push_back(backwards ? size - 1 - i : i);
  }
  if (!count.has_value()) return found.empty() ? call.reply->Null() : call.reply->Size(found[0]);
  call.reply->Array(found.size());
  for (const size_t place : found) call.reply->Size(place);
}

using enum CommandKind;

constexpr Command kListCommands[] = {
    {"lindex", 3, kRead, 1, 1, 1, "list", "key index", "An element.", LIndex},
    {"linsert", 5, kWrite, 1, 1, 1, "list", "key BEFORE|AFTER pivot element",
     "Adds an element next to another.", LInsert},
    {"llen", 2, kRead, 1, 1, 1, "list", "key", "How many elements there are.", LLen},
    {"lmove", 5, kWrite, 1, 2, 1, "list", "source destination LEFT|RIGHT LEFT|RIGHT",
     "Moves an element from one list to another.", LMove},
    {"lpop", -2, kWrite, 1, 1, 1, "list", "key [count]", "Takes elements off the beginning.", LPop},
    {"lpos", -3, kRead, 1, 1, 1, "list", "key element [RANK rank] [COUNT num-matches] [MAXLEN len]",
     "Where an element is.", LPos},
    {"lpush", -3, kWrite, 1, 1, 1, "list", "key element [element ...]",
     "Adds elements at the beginning.", LPush},
    {"lpushx", -3, kWrite, 1, 1, 1, "list", "key element [element ...]",
     "Adds elements at the beginning if there is a list.", LPushX},
    {"lrange", 4, kRead, 1, 1, 1, "list", "key start stop", "Part of a list.", LRange},
    {"lrem", 4, kWrite, 1, 1, 1, "list", "key count element", "Removes elements that are equal.",
     LRem},
    {"lset", 4, kWrite, 1, 1, 1, "list", "key index element", "Replaces an element.", LSet},
    {"ltrim", 4, kWrite, 1, 1, 1, "list", "key start stop", "Keeps only part of a list.", LTrim},
    {"rpop", -2, kWrite, 1, 1, 1, "list", "key [count]", "Takes elements off the end.", RPop},
    {"rpoplpush", 3, kWrite, 1, 2, 1, "list", "source destination",
     "Moves the last element of a list to the beginning of another.", RPopLPush},
    {"rpush", -3, kWrite, 1, 1, 1, "list", "key element [element ...]", "Adds elements at the end.",
     RPush},
    {"rpushx", -3, kWrite, 1, 1, 1, "list", "key element [element ...]",
     "Adds elements at the end if there is a list.", RPushX},
};

}  // namespace

std::span<const Command> ListCommands() { return kListCommands; }

}  // namespace redis
