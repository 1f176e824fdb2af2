// A mapping holds its open file description, and with it the locks of flock and F_OFD_SETLK. The
// mappings that share a region form a chain, from the newest to the oldest.

#ifndef BACKTAB_KERNEL_MM_HELD_FILE_H_
#define BACKTAB_KERNEL_MM_HELD_FILE_H_

#include <utility>

#include "base/ref.h"
#include "base/user_memory.h"
#include "fd/file.h"

namespace kernel {

struct HeldFile final : RefCounted {
  HeldFile(File& held, UserAddress from, UserAddress to, Ref<HeldFile> rest)
      : file(&held), begin(from), end(to), older(std::move(rest)) {}

  // A chain may be too long for recursion.
  ~HeldFile() override {
    while (older && older->references() == 1) older = std::exchange(older->older, nullptr);
  }

  const Ref<File> file;
  // The whole mapping, as it was made.
  const UserAddress begin;
  const UserAddress end;
  Ref<HeldFile> older;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_MM_HELD_FILE_H_
