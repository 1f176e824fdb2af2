// An array that has room at both ends. Inserting and erasing move the elements on the shorter side,
// so they take constant time at either end. Elements are moved as bytes, so nothing may point into
// one. Every change invalidates all pointers to elements.

#ifndef BACKTAB_KERNEL_BASE_RELOCATING_ARRAY_H_
#define BACKTAB_KERNEL_BASE_RELOCATING_ARRAY_H_

#include <cstddef>
#include <cstring>
#include <memory>
#include <utility>

#include "base/heap.h"

namespace kernel {

template <typename T>
class RelocatingArray {
 public:
  constexpr RelocatingArray() = default;
  RelocatingArray(const RelocatingArray&) = delete;
  RelocatingArray& operator=(const RelocatingArray&) = delete;
  ~RelocatingArray() {
    Erase(begin_, end_);
    Free(block_);
  }

  T* begin() const { return begin_; }
  T* end() const { return end_; }

  T& Insert(T* before, T element) {
    const ptrdiff_t index = before - begin_;
    const bool at_front = index < end_ - before;
    if (at_front ? begin_ == block_ : end_ == block_end_) MakeRoom();
    if (at_front) {
      Relocate(begin_ - 1, begin_, begin_ + index);
      --begin_;
    } else {
      Relocate(begin_ + index + 1, begin_ + index, end_);
      ++end_;
    }
    return *std::construct_at(begin_ + index, std::move(element));
  }

  void Erase(T* first, T* last) {
    if (first == last) return;
    std::destroy(first, last);
    if (first - begin_ < end_ - last) {
      Relocate(begin_ + (last - first), begin_, first);
      begin_ += last - first;
    } else {
      Relocate(first, last, end_);
      end_ -= last - first;
    }
  }

 private:
  static void Relocate(void* to, const T* first, const T* last) {
    if (first != last) std::memmove(to, first, static_cast<size_t>(last - first) * sizeof(T));
  }

  void MakeRoom() {
    const auto size = static_cast<size_t>(end_ - begin_);
    const size_t room = size / 2 + 1;
    T* const block = static_cast<T*>(Allocate((size + 2 * room) * sizeof(T)));
    Relocate(block + room, begin_, end_);
    Free(std::exchange(block_, block));
    begin_ = block + room;
    end_ = begin_ + size;
    block_end_ = end_ + room;
  }

  T* block_ = nullptr;
  T* begin_ = nullptr;
  T* end_ = nullptr;
  T* block_end_ = nullptr;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_BASE_RELOCATING_ARRAY_H_
