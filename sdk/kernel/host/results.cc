#include "host/results.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "base/check.h"
#include "base/heap.h"
#include "gate/forward.h"
#include "host/wasi.h"
#include "wait/scheduler.h"

// A program that calls WASI itself frees the results with free().
extern "C" __attribute__((weak)) void* malloc(size_t size);
extern "C" __attribute__((weak)) void free(void* block);

// In sdk/runtime/reactor.c.
extern "C" __attribute__((weak)) void* backtab_allocate_argument(void* old, size_t old_size,
                                                                 size_t alignment, size_t size);

namespace kernel::host {
namespace {

// The address of an empty list. Some hosts choose such a small address themselves.
constexpr uintptr_t kNoItems = 8;

constinit Bytes destination;

// The host allocates for a read that has waited at any later moment, even during another thread's
// call. So a buffer is offered only while no other read is in progress.
constinit int reads_in_progress = 0;

bool IsForProgram() {
  if (malloc == nullptr) return false;
  if (gate::IsOpen()) return true;
  return InHostCallback() ? reads_in_progress == 0 : !InKernel();
}

void* AllocateResult(size_t alignment, size_t size) {
  if (IsForProgram()) {
    if (backtab_allocate_argument != nullptr)
      return backtab_allocate_argument(nullptr, 0, alignment, size);
    void* const block = malloc(size);
    if (block == nullptr) Panic("out of memory for the result of a WASI call");
    return block;
  }
  if (size == 0) return reinterpret_cast<void*>(kNoItems);
  if (alignment == 1 && size <= destination.size()) return std::exchange(destination, {}).data();
  return Allocate(size);
}

}  // namespace

void FreeResult(void* items) {
  if (reinterpret_cast<uintptr_t>(items) > kNoItems) Free(items);
}

void ForgetDestination() { destination = {}; }

ByteDestination::ByteDestination(Bytes buffer) : buffer_(buffer) {
  if (reads_in_progress++ == 0) destination = buffer;
}

ByteDestination::~ByteDestination() {
  --reads_in_progress;
  ForgetDestination();
}

size_t ByteDestination::Take(WasiList<uint8_t> result) const {
  if (result.items == buffer_.data()) return result.size;
  KERNEL_CHECK(result.size <= buffer_.size());
  if (result.size > 0) std::memcpy(buffer_.data(), result.items, result.size);
  FreeResult(result.items);
  return result.size;
}

// Hosts pass an old block only when they transcode a string.
extern "C" __attribute__((export_name("cabi_realloc"))) void* cabi_realloc(void* old,
                                                                           size_t old_size,
                                                                           size_t alignment,
                                                                           size_t size) {
  void* const block = AllocateResult(alignment, size);
  if (old_size > 0) {
    std::memcpy(block, old, std::min(old_size, size));
    (IsForProgram() && free != nullptr ? free : Free)(old);
  }
  return block;
}

}  // namespace kernel::host
