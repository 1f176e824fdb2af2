#include "raft-wasm/redis/garbage.h"

#include <utility>

namespace redis {
namespace {

constexpr size_t kMostElementsFreedAtOnce = 16;

size_t CountElements(const Value& value) {
  if (const auto* const hash = As<Fields>(value)) return hash->size();
  const auto* const list = As<List>(value);
  return list == nullptr ? 0 : list->size();
}

}  // namespace

uint64_t Garbage::Add(Value value) {
  if (CountElements(value) <= kMostElementsFreedAtOnce) return ValueBytes(value);
  values_.push_back(std::move(value));
  return 0;
}

void Garbage::Add(Table<Object> keys) {
  if (!keys.empty()) tables_.push_back(std::move(keys));
}

void Garbage::Free(uint64_t bytes) {
  for (uint64_t freed = 0; freed < bytes && !empty();) freed += FreeOne();
}

uint64_t Garbage::FreeOne() {
  uint64_t bytes = 0;
  if (values_.empty()) {
    auto key = tables_.front().extract(tables_.front().begin());
    if (tables_.front().empty()) tables_.pop_front();
    return KeyBytes(key.key().text.size()) + Add(std::move(key.mapped().value));
  }
  if (auto* const hash = As<Fields>(&values_.front())) {
    bytes = FieldBytes(*hash->begin());
    hash->erase(hash->begin());
  } else {
    auto* const list = As<List>(&values_.front());
    bytes = ElementBytes(list->front().text.size());
    list->pop_front();
  }
  if (CountElements(values_.front()) == 0) values_.pop_front();
  return bytes;
}

}  // namespace redis
