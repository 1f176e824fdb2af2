#include "raft-wasm/redis/frozen_key.h"

#include <algorithm>
#include <iterator>
#include <memory>
#include <utility>

namespace redis {
namespace {

constexpr size_t kPageSize = 4096;
// A node of a map or a list, besides what it holds.
constexpr uint64_t kNodeBytes = 80;

const Element* AddressOrNull(const List& list, List::const_iterator element) {
  return element == list.end() ? nullptr : &*element;
}

}  // namespace

FrozenKey::FrozenKey(const KeyEntry& entry, Epoch epoch, Retained* retained, Garbage* garbage)
    : epoch_(epoch), retained_(retained), garbage_(garbage), entry_(&entry) {
  StringSink head;
  size_ = WriteEntryHead(entry, &head);
  head_ = head.TakeText();
  if (const auto* const hash = As<Fields>(value())) next_field_ = hash->begin();
  if (const auto* const list = As<List>(value())) next_element_ = list->begin();
  Allocate(sizeof(*this) + kNodeBytes + head_.size());
}

FrozenKey::~FrozenKey() {
  retained_->bytes -= held_;
  garbage_->Add(std::move(owned_));
  if (!removed_fields_.empty()) garbage_->Add(std::make_unique<Fields>(std::move(removed_fields_)));
  if (removed_elements_.empty()) return;
  auto list = std::make_unique<List>();
  for (auto& [successor, elements] : removed_elements_) list->splice(list->end(), elements);
  garbage_->Add(std::move(list));
}

void FrozenKey::Hold(uint64_t bytes) {
  held_ += bytes;
  retained_->bytes += bytes;
}

void FrozenKey::Allocate(uint64_t bytes) {
  Hold(bytes);
  retained_->allocated += bytes;
}

void FrozenKey::Release(uint64_t bytes) {
  held_ -= bytes;
  retained_->bytes -= bytes;
}

void FrozenKey::Own(Value value) {
  Hold(ValueBytes(value));
  owned_ = std::move(value);
  entry_ = nullptr;
}

void FrozenKey::BeforeOverwrite(size_t offset, size_t size) {
  const std::string& text = *As<std::string>(value());
  const size_t end = std::min(offset + size, size_);
  for (size_t at = std::max(offset, written_); at < end; at += kPageSize - at % kPageSize) {
    const size_t page = at / kPageSize;
    const auto [kept, is_new] = pages_.try_emplace(page, text, page * kPageSize, kPageSize);
    if (is_new) Allocate(kNodeBytes + kept->second.size());
  }
}

std::string FrozenKey::Copy(const Element& element) {
  retained_->allocated += ElementBytes(element.text.size());
  return element.text;
}

void FrozenKey::Erase(Fields* fields, Fields::const_iterator field) {
  if (field == next_field_) ++next_field_;
  if (Needs(field->second)) {
    Hold(FieldBytes(*field));
    removed_fields_.insert(fields->extract(field));
  } else {
    fields->erase(field);
  }
}

uint64_t FrozenKey::Erase(List* list, List::const_iterator first, List::const_iterator last) {
  uint64_t bytes = 0;
  Elements removed;
  while (first != last) {
    const auto element = first++;
    if (element == next_element_) next_element_ = last;
    if (auto before = removed_elements_.extract(&*element)) {
      removed.splice(removed.end(), before.mapped());
      Release(kNodeBytes);
    }
    bytes += ElementBytes(element->text.size());
    if (Needs(*element)) {
      Hold(ElementBytes(element->text.size()));
      removed.splice(removed.end(), *list, element);
    } else {
      list->erase(element);
    }
  }
  if (removed.empty()) return bytes;
  Elements& before_last = removed_elements_[AddressOrNull(*list, last)];
  if (before_last.empty()) Allocate(kNodeBytes);
  before_last.splice(before_last.begin(), removed);
  return bytes;
}

bool FrozenKey::Write(PartWriter* part) {
  if (!head_.empty()) {
    if (!part->Bytes(head_)) return false;
    Release(head_.size());
    std::string().swap(head_);
  }
  while (written_ < size_ && !part->is_full()) {
    if (As<Fields>(value()) != nullptr) {
      WriteField(part);
    } else if (As<List>(value()) != nullptr) {
      WriteElement(part);
    } else {
      WritePage(part);
    }
  }
  return written_ == size_;
}

void FrozenKey::WritePage(PartWriter* part) {
  const size_t size = std::min(kPageSize, size_ - written_);
  const auto kept = pages_.extract(written_ / kPageSize);
  const std::string_view rest = kept ? std::string_view(kept.mapped())
                                     : std::string_view(*As<std::string>(value())).substr(written_);
  part->sink()->Bytes(rest.substr(0, size));
  written_ += size;
  if (kept) Release(kNodeBytes + kept.mapped().size());
}

void FrozenKey::WriteField(PartWriter* part) {
  // Both are in the same order, so a field that is removed while it is written stays the next.
  const bool is_removed = !removed_fields_.empty() &&
                          (next_field_ == As<Fields>(value())->end() ||
                           !ComparePlaces()(next_field_->first, removed_fields_.begin()->first));
  const Fields::const_iterator field = is_removed ? removed_fields_.begin() : next_field_;
  part->CountItem();
  if (Needs(field->second)) {
    name_is_written_ = name_is_written_ || part->String(field->first.text);
    if (!name_is_written_ || !part->String(field->second.text)) return;
    name_is_written_ = false;
    field->second.epoch = epoch_;
    ++written_;
  }
  if (!is_removed) ++next_field_;
  if (!is_removed && entry_ != nullptr) return;
  Release(FieldBytes(*field));
  (is_removed ? &removed_fields_ : As<Fields>(&owned_))->erase(field);
}

void FrozenKey::WriteElement(PartWriter* part) {
  const auto removed = removed_elements_.find(AddressOrNull(*As<List>(value()), next_element_));
  const bool is_removed = removed != removed_elements_.end();
  const Element& element = is_removed ? removed->second.front() : *next_element_;
  part->CountItem();
  if (Needs(element)) {
    if (!part->String(element.text)) return;
    element.epoch = epoch_;
    ++written_;
  }
  if (is_removed || entry_ == nullptr) Release(ElementBytes(element.text.size()));
  if (!is_removed) {
    next_element_ =
        entry_ == nullptr ? As<List>(&owned_)->erase(next_element_) : std::next(next_element_);
    return;
  }
  removed->second.pop_front();
  if (!removed->second.empty()) return;
  removed_elements_.erase(removed);
  Release(kNodeBytes);
}

}  // namespace redis
