// A sequence in chunks of at most 64 elements, so that inserting or erasing anywhere moves only the
// elements of one chunk. Elements are moved as bytes, so nothing may point into one. Every change
// invalidates all iterators and all pointers to elements.

#ifndef BACKTAB_KERNEL_BASE_CHUNKED_ARRAY_H_
#define BACKTAB_KERNEL_BASE_CHUNKED_ARRAY_H_

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <iterator>
#include <memory>
#include <utility>

#include "base/containers.h"

namespace kernel {

template <typename T>
class ChunkedArray {
  // Never empty.
  struct Chunk {
    T* elements;
    size_t size;
  };

 public:
  class Iterator {
   public:
    using iterator_category = std::bidirectional_iterator_tag;
    using value_type = T;
    using difference_type = ptrdiff_t;

    Iterator() = default;

    T& operator*() const { return chunk_->elements[index_]; }
    T* operator->() const { return &**this; }
    bool operator==(const Iterator&) const = default;

    Iterator& operator++() { return *this = Iterator(chunk_, index_ + 1).Normalized(); }
    Iterator& operator--() {
      if (index_ == 0) index_ = (--chunk_)->size;
      --index_;
      return *this;
    }
    Iterator operator++(int) { return std::exchange(*this, ++Iterator(*this)); }
    Iterator operator--(int) { return std::exchange(*this, --Iterator(*this)); }

   private:
    friend class ChunkedArray;

    Iterator(const Chunk* chunk, size_t index) : chunk_(chunk), index_(index) {}
    Iterator Normalized() const { return index_ < chunk_->size ? *this : Iterator(chunk_ + 1, 0); }

    const Chunk* chunk_ = nullptr;
    size_t index_ = 0;
  };

  // Consecutive elements.
  struct Slice {
    Iterator begin() const { return first; }
    Iterator end() const { return last; }
    bool empty() const { return first == last; }
    T& front() const { return *first; }
    T& back() const { return *--end(); }

    Iterator first;
    Iterator last;
  };

  constexpr ChunkedArray() = default;
  ChunkedArray(const ChunkedArray&) = delete;
  ChunkedArray& operator=(const ChunkedArray& other) {
    if (this == &other) return *this;
    Clear();
    for (const T& element : other) Insert(end(), element);
    return *this;
  }
  ~ChunkedArray() { Clear(); }

  Iterator begin() const { return {chunks_.data(), 0}; }
  Iterator end() const { return {chunks_.data() + chunks_.size(), 0}; }
  bool empty() const { return chunks_.empty(); }
  T& back() const { return *--end(); }

  // As std::partition_point: the first element that is not before what the caller looks for.
  template <typename IsBefore>
  Iterator PartitionPoint(IsBefore is_before) const {
    const auto chunk = std::partition_point(chunks_.begin(), chunks_.end(), [&](const Chunk& each) {
      return is_before(each.elements[each.size - 1]);
    });
    if (chunk == chunks_.end()) return end();
    T* const first = chunk->elements;
    const T* const found = std::partition_point(first, first + chunk->size - 1, is_before);
    return {&*chunk, static_cast<size_t>(found - first)};
  }

  Iterator Insert(Iterator before, T element) {
    auto chunk = ChunkOf(before);
    size_t index = before.index_;
    if (chunks_.empty()) {
      chunk = AddChunk(chunk);
    } else if (chunk == chunks_.end()) {
      index = (--chunk)->size;
    }
    if (chunk->size == kCapacity) {
      const auto upper = AddChunk(chunk + 1);
      chunk = upper - 1;
      upper->size = chunk->size = kCapacity / 2;
      Relocate(upper->elements, chunk->elements + chunk->size, upper->size);
      if (index > chunk->size) index -= std::exchange(chunk, upper)->size;
    }
    T* const place = chunk->elements + index;
    Relocate(place + 1, place, chunk->size++ - index);
    std::construct_at(place, std::move(element));
    return {&*chunk, index};
  }

  // Returns the element's successor.
  Iterator Erase(Iterator element) {
    const auto chunk = ChunkOf(element);
    T* const place = &*element;
    std::destroy_at(place);
    Relocate(place, place + 1, --chunk->size - element.index_);
    if (chunk->size > 0) return element.Normalized();
    Free(static_cast<void*>(chunk->elements));
    const ptrdiff_t number = chunk - chunks_.begin();
    chunks_.erase(chunk);
    return {chunks_.data() + number, 0};
  }

  void Clear() {
    for (const Chunk& chunk : chunks_) std::destroy_n(chunk.elements, chunk.size);
    for (const Chunk& chunk : chunks_) Free(static_cast<void*>(chunk.elements));
    chunks_.clear();
  }

 private:
  using ChunkIterator = typename Vector<Chunk>::iterator;

  static constexpr size_t kCapacity = 64;

  static void Relocate(T* to, const T* from, size_t count) {
    // NOLINTNEXTLINE(bugprone-sizeof-expression): T may be a pointer.
    if (count > 0) std::memmove(static_cast<void*>(to), from, count * sizeof(T));
  }

  ChunkIterator ChunkOf(Iterator at) { return chunks_.begin() + (at.chunk_ - chunks_.data()); }

  ChunkIterator AddChunk(ChunkIterator before) {
    return chunks_.insert(before, {Allocator<T>().allocate(kCapacity), 0});
  }

  Vector<Chunk> chunks_;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_BASE_CHUNKED_ARRAY_H_
