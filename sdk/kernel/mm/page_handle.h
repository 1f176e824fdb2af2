// A process's pages as any thread can reach them, also one of another process.

#ifndef BACKTAB_KERNEL_MM_PAGE_HANDLE_H_
#define BACKTAB_KERNEL_MM_PAGE_HANDLE_H_

#include <cstddef>

#include "base/containers.h"
#include "base/range.h"
#include "base/user_memory.h"

namespace kernel {

// See shared/mm/segment.h.
class Segment;

// Places count from `start`. No function lets another thread run.
struct PageHandle {
  // The private pages of the calling process from this address on.
  static PageHandle At(UserAddress address);

  // Makes reserved pages usable, with zeros.
  void Commit(size_t at, size_t size) const;

  // At most kPageSize committed bytes. They are valid until the next call, or until another thread
  // runs.
  ConstBytes Peek(size_t at, size_t size) const;

  // These take committed bytes.
  void Write(size_t at, ConstBytes bytes) const;
  void Zero(size_t at, size_t size) const;

  // The pages of a shared view have a flag for whether they may have changed. CollectStores sets it
  // where the program may have stored since the last time. These take whole pages.
  void CollectStores(Range places) const;
  void SetChanged(Range places, bool changed) const;
  Range FirstChanged(Range places) const;

  // Null where the kernel is linked into the program. The owner of the pages keeps it alive.
  Segment* segment;
  uintptr_t start;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_MM_PAGE_HANDLE_H_
