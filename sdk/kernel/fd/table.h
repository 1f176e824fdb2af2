// A process's descriptor table: from numbers to open file descriptions and close-on-exec flags.

#ifndef BACKTAB_KERNEL_FD_TABLE_H_
#define BACKTAB_KERNEL_FD_TABLE_H_

#include "base/containers.h"
#include "fd/file.h"

namespace kernel {

class DescriptorTable {
 public:
  constexpr DescriptorTable() = default;

  // Null if the number is not open. Hold a Ref across anything that blocks.
  File* Find(int descriptor) const {
    return static_cast<size_t>(descriptor) < slots_.size() ? slots_[descriptor].file.get()
                                                           : nullptr;
  }

  // Gives the file the lowest free number from `lowest` on. Returns that, or -EMFILE.
  long Add(Ref<File> file, bool close_on_exec, int lowest = 0);

  // Whether Add would succeed, for calls that must fail before they have an effect.
  bool HasRoom() const { return LowestFree(0) < limit_; }

  // Gives the file this number, which is below the limit, and closes what had it.
  void Replace(int descriptor, Ref<File> file, bool close_on_exec);

  // Returns 0 or -EBADF.
  long Close(int descriptor);

  // For a descriptor that is open.
  bool close_on_exec(int descriptor) const { return slots_[descriptor].close_on_exec; }
  void set_close_on_exec(int descriptor, bool on) { slots_[descriptor].close_on_exec = on; }

  // All open descriptors are below this.
  int size() const { return static_cast<int>(slots_.size()); }

  // The soft limit of RLIMIT_NOFILE: new descriptors are below it.
  int limit() const { return limit_; }
  void set_limit(int limit) { limit_ = limit; }

 private:
  // The search for a free number skips aligned groups of these sizes that are full.
  static constexpr int kSmallGroup = 16;
  static constexpr int kLargeGroup = 512;

  struct Slot {
    Ref<File> file;
    bool close_on_exec = false;
    // The open descriptors of the groups that begin with this slot.
    uint8_t open_in_small_group = 0;
    uint16_t open_in_large_group = 0;
  };

  int NextFree(int descriptor) const;
  int LowestFree(int lowest) const;

  Vector<Slot> slots_;
  mutable int all_used_below_ = 0;
  int limit_ = 1024;
};

// The calling process's table.
DescriptorTable& Descriptors();

// The file of a descriptor for a call that reads, writes or controls it. Null, for EBADF, if the
// descriptor is not open or was opened with O_PATH.
Ref<File> GetFile(int descriptor);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_FD_TABLE_H_
