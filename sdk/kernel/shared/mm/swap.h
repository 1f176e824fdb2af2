// Swap space: the blocks of the kernel's heap that hold bytes while they are in no instance.

#ifndef BACKTAB_KERNEL_SHARED_MM_SWAP_H_
#define BACKTAB_KERNEL_SHARED_MM_SWAP_H_

#include <cstddef>
#include <cstdint>

#include "base/containers.h"
#include "base/ref.h"

namespace kernel {

// On AMD's processors a copy takes four times as long if source and target are a few bytes apart
// within their pages. Buffers therefore have this much to spare, and are aligned like the program's
// bytes.
inline constexpr size_t kCacheLine = 64;

inline uint8_t* AlignLike(uint8_t* buffer, uintptr_t address) {
  return buffer + (address - reinterpret_cast<uintptr_t>(buffer)) % kCacheLine;
}

class SwapBlock final : public RefCounted {
 public:
  // Uninitialized, for bytes from `address`. Null when there is no memory.
  static Ref<SwapBlock> Create(size_t size, uintptr_t address);

  uint8_t* data() const { return data_; }

 private:
  SwapBlock(Buffer buffer, uintptr_t address);
  ~SwapBlock() override;

  Buffer buffer_;
  uint8_t* data_;
};

// Whether a call that may fail should promise this much more swap space. It leaves a margin for
// swapping, which cannot fail, and for the rest of the kernel.
bool HasSwapFor(size_t size);

size_t SwapInUse();

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_MM_SWAP_H_
