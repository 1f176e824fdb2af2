// Standard containers on the kernel's heap. They end the program when there is no memory, so bound
// the sizes that a program chooses, or use Buffer. Globals are `constinit`, and the kernel is
// compiled with -fno-c++-static-destructors.

#ifndef BACKTAB_KERNEL_BASE_CONTAINERS_H_
#define BACKTAB_KERNEL_BASE_CONTAINERS_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/heap.h"

namespace kernel {

template <typename T>
struct Allocator {
  using value_type = T;
  constexpr Allocator() = default;
  template <typename U>
  constexpr Allocator(const Allocator<U>&) {}
  // NOLINTNEXTLINE(bugprone-sizeof-expression): T may be a pointer.
  T* allocate(size_t count) { return static_cast<T*>(Allocate(count * sizeof(T))); }
  void deallocate(T* block, size_t) { Free(static_cast<void*>(block)); }
  bool operator==(const Allocator&) const = default;
};

template <typename T>
using Vector = std::vector<T, Allocator<T>>;
using String = std::basic_string<char, std::char_traits<char>, Allocator<char>>;

using Bytes = std::span<uint8_t>;
using ConstBytes = std::span<const uint8_t>;

// Uninitialized bytes whose allocation may fail.
class Buffer {
 public:
  constexpr Buffer() = default;
  explicit Buffer(size_t size)
      : data_(static_cast<uint8_t*>(TryAllocate(size))), size_(data_ != nullptr ? size : 0) {}
  Buffer(Buffer&& other) noexcept
      : data_(std::exchange(other.data_, nullptr)), size_(std::exchange(other.size_, 0)) {}
  Buffer& operator=(Buffer&& other) noexcept {
    std::swap(data_, other.data_);
    std::swap(size_, other.size_);
    return *this;
  }
  ~Buffer() { Free(data_); }

  explicit operator bool() const { return data_ != nullptr; }
  uint8_t* data() const { return data_; }
  size_t size() const { return size_; }
  Bytes bytes() const { return {data_, size_}; }

 private:
  uint8_t* data_ = nullptr;
  size_t size_ = 0;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_BASE_CONTAINERS_H_
