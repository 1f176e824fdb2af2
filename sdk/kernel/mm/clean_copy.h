// What a file has in the pages of a view. Only pages with data take memory.

#ifndef BACKTAB_KERNEL_MM_CLEAN_COPY_H_
#define BACKTAB_KERNEL_MM_CLEAN_COPY_H_

#include <cstddef>
#include <cstdint>

#include "base/containers.h"
#include "base/ref.h"

namespace kernel {

class CleanCopy {
 public:
  // For the last write-back of all, whose failure nobody would learn of: without memory, Edit then
  // lends a page, and forgets what is written to it.
  static void ExpectEnd();

  // The bytes from a place to the end of its page.
  const uint8_t* Peek(size_t at) const;

  // The same for writing. Null when there is no memory.
  uint8_t* Edit(size_t at);

  // Takes bytes of one page. Returns 0 or -ENOMEM.
  long Write(size_t at, ConstBytes bytes);

  // Zeroes up to the end of a page. The owner must do that for all pages before it ends.
  void Zero(size_t from, size_t to);

  // For the upper part of a view that is split at this page.
  CleanCopy From(size_t at) const;

 private:
  // The parts of a split view share it.
  struct Table : RefCounted {
    Vector<uint8_t*> pages;
  };

  uint8_t* Find(size_t at) const;

  Ref<Table> table_;
  size_t first_page_ = 0;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_MM_CLEAN_COPY_H_
