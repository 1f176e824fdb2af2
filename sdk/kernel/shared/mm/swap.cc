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

SwapBlock::SwapBlock(Buffer buffer) : buffer_(std::move(buffer)) { in_use += buffer_.size(); }

SwapBlock::~SwapBlock() { in_use -= buffer_.size(); }

Ref<SwapBlock> SwapBlock::Create(size_t size) {
  Buffer buffer = size <= kMostSwap - in_use ? Buffer(size) : Buffer();
  return buffer ? new SwapBlock(std::move(buffer)) : nullptr;
}

bool HasSwapFor(size_t size) {
  if (size > kMostPromised || in_use > kMostPromised - size) return false;
  // The engine may have less to give. What the kernel's memory has grown by stays available.
  return static_cast<bool>(Buffer(size + kMargin));
}

size_t SwapInUse() { return in_use; }

}  // namespace kernel
