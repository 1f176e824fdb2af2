// Swap space: the blocks of the kernel's heap that hold bytes while they are in no instance.

#ifndef BACKTAB_KERNEL_SHARED_MM_SWAP_H_
#define BACKTAB_KERNEL_SHARED_MM_SWAP_H_

#include <cstddef>
#include <cstdint>

#include "base/containers.h"
#include "base/ref.h"

namespace kernel {

class SwapBlock final : public RefCounted {
 public:
  // Uninitialized. Null when there is no memory.
  static Ref<SwapBlock> Create(size_t size);

  uint8_t* data() const { return buffer_.data(); }

 private:
  explicit SwapBlock(Buffer buffer);
  ~SwapBlock() override;

  Buffer buffer_;
};

// Whether a call that may fail should promise this much more swap space. It leaves a margin for
// swapping, which cannot fail, and for the rest of the kernel.
bool HasSwapFor(size_t size);

size_t SwapInUse();

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_MM_SWAP_H_
