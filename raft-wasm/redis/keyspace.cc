#include "raft-wasm/redis/keyspace.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "raft-core/check.h"
#include "raft-wasm/redis/frozen_key.h"

namespace redis {
namespace {

// A string that grows gets an eighth more than it needs. The standard library would double it, and
// a client could then take twice the memory that is counted.
void ReserveTightly(size_t size, std::string* text) {
  if (size <= text->capacity()) return;
  std::string larger;
  larger.reserve(std::max(size, std::min(text->size() + text->size() / 8, kMaxStringSize)));
  larger.append(*text);
  text->swap(larger);
}

}  // namespace

const Keyspace::Entry* Keyspace::Find(std::string_view key, uint64_t now_ms) const {
  const auto found = table_.find(PlacedView(key));
  return found == table_.end() || IsExpired(found->second, now_ms) ? nullptr : &*found;
}

Keyspace::Entry* Keyspace::Change(const Entry* entry, uint64_t version) {
  if (observer_ != nullptr && entry->second.epoch != epoch_) observer_->BeforeChange(*entry);
  auto* const changed = const_cast<Entry*>(entry);
  changed->second.version = version;
  return changed;
}

Keyspace::Entry* Keyspace::Obtain(std::string_view key, uint64_t now_ms, uint64_t version) {
  const PlacedView placed(key);
  auto found = table_.lower_bound(placed);
  if (found == table_.end() || ComparePlaces()(placed, found->first)) {
    found = table_.emplace_hint(found, placed, Object());
    found->second.epoch = epoch_;
    bytes_ += KeyBytes(key.size());
  }
  Entry* const entry = Change(&*found, version);
  if (IsExpired(entry->second, now_ms)) {
    Expire(entry, kNever);
    DropValue(entry);
  }
  return entry;
}

void Keyspace::DropValue(Entry* entry) {
  bytes_ -= ValueBytes(entry->second.value);
  if (observer_ != nullptr) observer_->OfferValue(entry);
  garbage_.Add(TakeValue(&entry->second.value));
}

void Keyspace::SetValue(Entry* entry, Value value) {
  std::string* const before = As<std::string>(&entry->second.value);
  std::string* const after = As<std::string>(&value);
  // The most frequent write.
  if (before != nullptr && after != nullptr && observer_ == nullptr) {
    bytes_ = bytes_ - StringBytes(before->size()) + StringBytes(after->size());
    return before->swap(*after);
  }
  DropValue(entry);
  bytes_ += ValueBytes(value);
  entry->second.value = std::move(value);
}

void Keyspace::Rename(Entry* from, Entry* to) {
  DropValue(to);
  to->second.value = TakeValue(&from->second.value);
  if (observer_ != nullptr) observer_->Moved(*from, *to);
  Expire(to, from->second.expires_ms);
  Remove(from);
}

void Keyspace::Overwrite(Entry* entry, size_t offset, std::string_view part) {
  if (FrozenKey* const reader = FindReader(*entry)) reader->BeforeOverwrite(offset, part.size());
  std::string* const text = As<std::string>(&entry->second.value);
  if (const size_t size = offset + part.size(); size > text->size()) {
    bytes_ += StringBytes(size) - StringBytes(text->size());
    ReserveTightly(size, text);
    text->resize(size);
  }
  std::copy(part.begin(), part.end(), text->begin() + static_cast<std::ptrdiff_t>(offset));
}

bool Keyspace::SetField(Entry* entry, std::string_view name, std::string_view value) {
  Fields* const fields = As<Fields>(&entry->second.value);
  const PlacedView placed(name);
  auto next = fields->lower_bound(placed);
  const bool is_new = next == fields->end() || ComparePlaces()(placed, next->first);
  if (!is_new && FindReader(*entry) == nullptr) {
    // Unsigned arithmetic wraps, so this also subtracts.
    const uint64_t added = StringBytes(value.size()) - StringBytes(next->second.text.size());
    fields->bytes += added;
    bytes_ += added;
    std::string(value).swap(next->second.text);
    return false;
  }
  if (!is_new) EraseField(entry, next++);
  const uint64_t bytes =
      FieldBytes(*fields->emplace_hint(next, placed, Element{std::string(value), epoch_}));
  fields->bytes += bytes;
  bytes_ += bytes;
  return is_new;
}

void Keyspace::EraseField(Entry* entry, Fields::const_iterator field) {
  Fields* const fields = As<Fields>(&entry->second.value);
  fields->bytes -= FieldBytes(*field);
  bytes_ -= FieldBytes(*field);
  if (FrozenKey* const reader = FindReader(*entry)) return reader->Erase(fields, field);
  fields->erase(field);
}

void Keyspace::InsertElement(Entry* entry, List::const_iterator before, std::string text) {
  List* const list = As<List>(&entry->second.value);
  list->bytes += ElementBytes(text.size());
  bytes_ += ElementBytes(text.size());
  list->insert(before, {std::move(text), epoch_});
}

void Keyspace::EraseElements(Entry* entry, List::const_iterator first, List::const_iterator last) {
  List* const list = As<List>(&entry->second.value);
  uint64_t bytes = 0;
  if (FrozenKey* const reader = FindReader(*entry)) {
    bytes = reader->Erase(list, first, last);
  } else {
    for (; first != last; first = list->erase(first)) bytes += ElementBytes(first->text.size());
  }
  list->bytes -= bytes;
  bytes_ -= bytes;
}

std::string Keyspace::TakeElement(Entry* entry, List::const_iterator element) {
  std::string text;
  FrozenKey* const reader = FindReader(*entry);
  if (reader != nullptr && reader->Needs(*element)) {
    text = reader->Copy(*element);
  } else {
    text.swap(const_cast<std::string&>(element->text));
    As<List>(&entry->second.value)->bytes -= StringBytes(text.size());
    bytes_ -= StringBytes(text.size());
  }
  EraseElements(entry, element, std::next(element));
  return text;
}

void Keyspace::Remove(const Entry* entry) {
  Entry* const removed = Change(entry, 0);
  Expire(removed, kNever);
  DropValue(removed);
  bytes_ -= KeyBytes(removed->first.text.size());
  if (observer_ != nullptr) observer_->BeforeErase(*removed);
  table_.erase(table_.find(removed->first));
}

void Keyspace::Clear() {
  if (observer_ != nullptr) observer_->OfferKeys(&table_, bytes_);
  garbage_.Add(std::exchange(table_, Table<Object>()));
  expiries_.Clear();
  bytes_ = 0;
}

Table<Object>::const_iterator Keyspace::Restore(Table<Object>::const_iterator previous,
                                                std::string_view key, Object object) {
  if (previous != table_.end()) ++previous;
  const size_t size = table_.size();
  const auto entry = table_.emplace_hint(previous, PlacedView(key), Object());
  if (table_.size() > size) bytes_ += KeyBytes(key.size());
  entry->second.epoch = epoch_;
  entry->second.version = object.version;
  SetValue(&*entry, std::move(object.value));
  Expire(&*entry, object.expires_ms);
  return entry;
}

void Keyspace::Free(uint64_t now_ms, size_t limit) {
  for (; limit > 0 && HasExpired(now_ms); --limit) Remove(expiries_.FindExpired(now_ms));
}

void Keyspace::MakeRoom(uint64_t bytes, uint64_t limit) {
  if (observer_ != nullptr) observer_->MakeRoom(bytes, limit);
  garbage_.Free(bytes);
}

Epoch Keyspace::Observe(KeyspaceObserver* observer) {
  RAFT_CHECK(observer_ == nullptr, "the state is being saved already");
  observer_ = observer;
  return ++epoch_;
}

}  // namespace redis
