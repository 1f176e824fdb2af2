#include "raft-wasm/redis/snapshot.h"

#include <algorithm>
#include <utility>

namespace redis {
namespace {

constexpr size_t kMaxNumberBytes = 10;
// So much of a string is written even if the part is full, so that every call makes progress.
constexpr uint64_t kMinSliceBytes = 256;

}  // namespace

bool PartWriter::Bytes(std::string_view bytes) {
  const uint64_t room = std::max(is_full() ? 0 : end_ - sink_->size(), kMinSliceBytes);
  const auto size = static_cast<size_t>(std::min<uint64_t>(room, bytes.size() - offset_));
  sink_->Bytes(bytes.substr(offset_, size));
  offset_ = offset_ + size == bytes.size() ? 0 : offset_ + size;
  return offset_ == 0;
}

bool PartWriter::String(std::string_view text) {
  if (offset_ == 0) sink_->Number(text.size());
  return Bytes(text);
}

bool StateSource::Fill() {
  if (!status_.ok()) return false;
  if (taken_ < chunk_.size()) return true;
  taken_ = 0;
  chunk_.clear();
  if (raft::Status status = reader_->Read(&chunk_); !status.ok()) Fail(std::move(status));
  return !chunk_.empty();
}

bool StateSource::AtEnd() { return !Fill() && status_.ok(); }

void StateSource::Fail(raft::Status status) {
  if (status_.ok()) status_ = std::move(status);
  chunk_.clear();
  taken_ = 0;
}

uint64_t StateSource::Number() {
  if (taken_ < chunk_.size() && (chunk_[taken_] & 0x80) == 0) {
    return static_cast<uint8_t>(chunk_[taken_++]);
  }
  // It may be spread over two chunks.
  std::string bytes;
  do {
    if (bytes.size() == kMaxNumberBytes || !Fill()) {
      Fail(raft::Status(raft::StatusCode::kCorruption));
      return 0;
    }
    bytes.push_back(chunk_[taken_++]);
  } while ((bytes.back() & 0x80) != 0);
  raft::Decoder decoder(bytes);
  const uint64_t value = decoder.Varint();
  if (!decoder.ok()) Fail(raft::Status(raft::StatusCode::kCorruption));
  return value;
}

std::string StateSource::String() {
  const uint64_t size = Number();
  if (size <= chunk_.size() - taken_) {
    const size_t begin = std::exchange(taken_, taken_ + static_cast<size_t>(size));
    return chunk_.substr(begin, taken_ - begin);
  }
  std::string text;
  for (uint64_t left = size; left > 0;) {
    if (!Fill()) {
      Fail(raft::Status(raft::StatusCode::kCorruption));
      return {};
    }
    const auto here = static_cast<size_t>(std::min<uint64_t>(left, chunk_.size() - taken_));
    // Growing step by step would leave up to twice the capacity. A damaged size may be any number.
    if (text.empty()) text.reserve(static_cast<size_t>(std::min<uint64_t>(size, kMaxStringSize)));
    text.append(chunk_, taken_, here);
    taken_ += here;
    left -= here;
  }
  if (size > kMaxStringSize) std::string(text).swap(text);
  return text;
}

size_t WriteEntryHead(const KeyEntry& entry, StateSink* sink) {
  const auto write = [&entry, sink](ObjectType type, size_t size) {
    sink->Number(static_cast<uint64_t>(type));
    sink->String(entry.first.text);
    sink->Number(entry.second.version);
    // 0 stands for kNever.
    sink->Number(entry.second.expires_ms + 1);
    sink->Number(size);
    return size;
  };
  const Value& value = entry.second.value;
  if (const auto* const hash = As<Fields>(value)) return write(ObjectType::kHash, hash->size());
  if (const auto* const list = As<List>(value)) return write(ObjectType::kList, list->size());
  return write(ObjectType::kString, As<std::string>(value)->size());
}

void WriteEntry(const KeyEntry& entry, StateSink* sink) {
  WriteEntryHead(entry, sink);
  const Value& value = entry.second.value;
  if (const auto* const hash = As<Fields>(value)) {
    for (const auto& [name, field] : *hash) {
      sink->String(name.text);
      sink->String(field.text);
    }
  } else if (const auto* const list = As<List>(value)) {
    for (const Element& element : *list) sink->String(element.text);
  } else {
    sink->Bytes(*As<std::string>(value));
  }
}

Value ReadValue(ObjectType type, StateSource* source) {
  if (type == ObjectType::kString) return source->String();
  uint64_t left = source->Number();
  // No other is ever written.
  if (left == 0) source->Fail(raft::Status(raft::StatusCode::kCorruption));
  if (type == ObjectType::kHash) {
    auto hash = std::make_unique<Fields>();
    for (; left > 0 && source->status().ok(); --left) {
      const std::string name = source->String();
      const size_t size = hash->size();
      // Fields are written in their order.
      const auto field = hash->emplace_hint(hash->end(), PlacedView(name), Element());
      if (hash->size() == size) hash->bytes -= FieldBytes(*field);
      source->String().swap(field->second.text);
      hash->bytes += FieldBytes(*field);
    }
    return hash;
  }
  auto list = std::make_unique<List>();
  for (; left > 0 && source->status().ok(); --left) {
    list->push_back({source->String()});
    list->bytes += ElementBytes(list->back().text.size());
  }
  return list;
}

}  // namespace redis
