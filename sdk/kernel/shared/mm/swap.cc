#include "shared/mm/swap.h"

#include <utility>

namespace kernel {
namespace {

// The kernel's memory has 4 GiB, and also holds pipes, /dev/shm and the clean copies of mappings.
constexpr size_t kMostPromised = size_t{1} << 30;
constexpr size_t kMostSwap = size_t{2} << 30;

// For the stacks that grow while their processes share an instance, and for small objects.
constexpr size_t kMargin = size_t{16} << 20;

constinit size_t in_use = 0;

}  // namespace

SwapBlock::SwapBlock(Buffer buffer, uintptr_t address)
    : buffer_(std::move(buffer)), data_(AlignLike(buffer_.data(), address)) {
  in_use += buffer_.size();
}

SwapBlock::~SwapBlock() { in_use -= buffer_.size(); }

Ref<SwapBlock> SwapBlock::Create(size_t size, uintptr_t address) {
  Buffer buffer = uint64_t{in_use} + size <= kMostSwap ? Buffer(size + kCacheLine) : Buffer();
  return buffer ? new SwapBlock(std::move(buffer), address) : nullptr;
}

bool HasSwapFor(size_t size) {
  if (size > kMostPromised || in_use > kMostPromised - size) return false;
  // The engine may have less to give. What the kernel's memory has grown by stays available.
  return static_cast<bool>(Buffer(size + kMargin));
}

size_t SwapInUse() { return in_use; }

}  // namespace kernel
