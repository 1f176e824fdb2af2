#include "raft-wasm/redis/value.h"

#include <iterator>
#include <utility>

namespace redis {

uint64_t PlaceOf(std::string_view text) {
  // FNV-1a, whose higher bits are then mixed into the lower ones and back.
  uint64_t hash = 0xcbf29ce484222325;
  for (const char c : text) hash = (hash ^ static_cast<uint8_t>(c)) * 0x100000001b3;
  hash = (hash ^ hash >> 32) * 0xd6e8feb86659fd93;
  hash = (hash ^ hash >> 32) * 0xd6e8feb86659fd93;
  return hash >> 12;
}

Value CopyValue(const Value& value) {
  if (const auto* const hash = As<Fields>(value)) return std::make_unique<Fields>(*hash);
  if (const auto* const list = As<List>(value)) return std::make_unique<List>(*list);
  return *As<std::string>(value);
}

Value TakeValue(Value* value) {
  Value taken = std::move(*value);
  value->emplace<std::string>();
  return taken;
}

const std::string* FindField(const Fields* fields, std::string_view field) {
  if (fields == nullptr) return nullptr;
  const auto found = fields->find(PlacedView(field));
  return found == fields->end() ? nullptr : &found->second.text;
}

List::const_iterator ElementAt(const List& list, size_t i) {
  return i <= list.size() / 2 ? std::next(list.begin(), static_cast<std::ptrdiff_t>(i))
                              : std::prev(list.end(), static_cast<std::ptrdiff_t>(list.size() - i));
}

List::const_iterator FindElement(const List& list, int64_t index) {
  const auto size = static_cast<int64_t>(list.size());
  if (index < 0) index += size;
  return index < 0 || index >= size ? list.end() : ElementAt(list, static_cast<size_t>(index));
}

uint64_t ValueBytes(const Value& value) {
  if (const auto* const text = As<std::string>(value)) return StringBytes(text->size());
  const auto* const hash = As<Fields>(value);
  return kContainerBytes + (hash != nullptr ? hash->bytes : As<List>(value)->bytes);
}

}  // namespace redis
