#include "host/holes.h"

#include <algorithm>

#include "host/threads.h"

namespace kernel::host {
namespace {

// It counts in pages of 4 KiB. Compiled programs contain this, so it never changes.
using HoleSkipper = uint32_t (*)(int32_t handle, uint32_t page);

uint32_t SkipNothing(int32_t /*handle*/, uint32_t page) { return page; }

constinit const volatile HoleSkipper skip_hole = SkipNothing;

}  // namespace

int64_t SkipHole(int32_t handle, int64_t offset) {
  if (handle < 0) return offset;
  return std::max(offset, int64_t{skip_hole(handle, static_cast<uint32_t>(offset >> 12))} << 12);
}

HOST_EXPORT("backtab:skip-hole") HoleSkipper backtab_hole_slot() { return skip_hole; }

}  // namespace kernel::host
