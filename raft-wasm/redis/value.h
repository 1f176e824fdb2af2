// Keys and their values, and how many bytes they count for.
//
// The count decides which commands are refused, so it is the same on every machine, and its formula
// is a part of the formats (docs/internals/raftd-formats.md). It is close to what a 64-bit heap
// needs.
#ifndef RAFT_WASM_REDIS_VALUE_H_
#define RAFT_WASM_REDIS_VALUE_H_

#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <variant>

namespace redis {

// The longest string that commands may put together. All nodes have to agree on it.
inline constexpr size_t kMaxStringSize = size_t{64} << 20;

// The place of a text in the order: a number of 52 bits, which every client can hold.
uint64_t PlaceOf(std::string_view text);

struct PlacedView {
  PlacedView(std::string_view key) : place(PlaceOf(key)), text(key) {}  // NOLINT: a conversion
  PlacedView(uint64_t key_place, std::string_view key) : place(key_place), text(key) {}
  uint64_t place;
  std::string_view text;
};

struct Placed {
  explicit Placed(const PlacedView& view) : place(view.place), text(view.text) {}
  operator PlacedView() const { return {place, text}; }  // NOLINT: a conversion
  uint64_t place;
  std::string text;
};

struct ComparePlaces {
  using is_transparent = void;
  bool operator()(const PlacedView& a, const PlacedView& b) const {
    return a.place != b.place ? a.place < b.place : a.text < b.text;
  }
};

template <typename Value>
using Table = std::map<Placed, Value, ComparePlaces>;

// The number of a snapshot, counted on this node. A key or an element has the number of the current
// snapshot if that does not need it: it has been written, or it was added since.
using Epoch = uint32_t;

// An element of a list, or the value of a field.
struct Element {
  std::string text;
  mutable Epoch epoch = 0;
};

// In both, `bytes` is the sum of what the items count for.
struct Fields : Table<Element> {
  uint64_t bytes = 0;
};
struct List : std::list<Element> {
  uint64_t bytes = 0;
};
// Hashes and lists are never empty.
using Value = std::variant<std::string, std::unique_ptr<Fields>, std::unique_ptr<List>>;

// The value as a std::string, Fields or List; null if it has another type.
template <typename T>
const T* As(const Value& value) {
  if constexpr (std::is_same_v<T, std::string>) {
    return std::get_if<std::string>(&value);
  } else {
    const auto* const held = std::get_if<std::unique_ptr<T>>(&value);
    return held == nullptr ? nullptr : held->get();
  }
}
template <typename T>
T* As(Value* value) {
  return const_cast<T*>(As<T>(*value));
}

Value CopyValue(const Value& value);
// Leaves an empty string that holds no memory. An assignment may keep the string's buffer.
Value TakeValue(Value* value);

// Null if there is no such field, or no hash.
const std::string* FindField(const Fields* fields, std::string_view field);
// The element at a place from 0 to the size, found from the nearer end.
List::const_iterator ElementAt(const List& list, size_t i);
// The element that an index means, counted from the end if negative; the end if there is none.
List::const_iterator FindElement(const List& list, int64_t index);

inline constexpr uint64_t kNever = ~uint64_t{0};

struct Object {
  Value value;
  // The first millisecond at which the key is not there any more.
  uint64_t expires_ms = kNever;
  // The index of the entry that changed the key last.
  uint64_t version = 0;
  // The key's position in Expiries, if it expires.
  uint32_t expiry_slot = 0;
  mutable Epoch epoch = 0;
};

using KeyEntry = Table<Object>::value_type;

inline bool IsExpired(const Object& object, uint64_t now_ms) { return object.expires_ms <= now_ms; }

// A key includes its expiry, so that EXPIRE needs no more memory.
inline constexpr uint64_t kKeyBytes = 160;
inline constexpr uint64_t kContainerBytes = 64;
inline constexpr uint64_t kFieldBytes = 128;
inline constexpr uint64_t kElementBytes = 64;

// A short string is stored inside the item that holds it.
constexpr uint64_t StringBytes(uint64_t size) { return size < 16 ? 0 : (size + 24) / 16 * 16; }
constexpr uint64_t KeyBytes(uint64_t size) { return kKeyBytes + StringBytes(size); }
constexpr uint64_t ElementBytes(uint64_t size) { return kElementBytes + StringBytes(size); }
constexpr uint64_t FieldBytes(uint64_t name_size, uint64_t value_size) {
  return kFieldBytes + StringBytes(name_size) + StringBytes(value_size);
}
inline uint64_t FieldBytes(const Fields::value_type& field) {
  return FieldBytes(field.first.text.size(), field.second.text.size());
}
uint64_t ValueBytes(const Value& value);
inline uint64_t EntryBytes(const KeyEntry& entry) {
  return KeyBytes(entry.first.text.size()) + ValueBytes(entry.second.value);
}

}  // namespace redis

#endif  // RAFT_WASM_REDIS_VALUE_H_
