// Whether mprotect may make a region writable.
//
// Mappings of one range of a file have one address, so a call does not say which of them it means.
// It is taken to mean one that it would change.

#ifndef BACKTAB_KERNEL_MM_WRITE_ACCESS_H_
#define BACKTAB_KERNEL_MM_WRITE_ACCESS_H_

#include <algorithm>
#include <cstdint>

namespace kernel {

class WriteAccess {
 public:
  void AddMapping(bool may_write, bool writable) {
    has_read_only_ = has_read_only_ || !may_write;
    permitted_ += may_write ? 1 : 0;
    writable_ += writable ? 1 : 0;
  }

  // After munmap. Any of the mappings may be among those that are left.
  void KeepMappings(uint32_t count) {
    permitted_ = std::min(permitted_, count);
    writable_ = std::min(writable_, count);
  }

  // Whether one of the mappings may never write.
  bool has_read_only() const { return has_read_only_; }

  bool MayBecomeWritable() const { return !has_read_only_ || writable_ < permitted_; }

  // After mprotect.
  void SetWritable(bool writable) {
    writable_ = writable ? std::min(writable_ + 1, permitted_) : std::max(writable_, 1U) - 1;
  }

 private:
  // The mappings that may write, and those of them that have PROT_WRITE.
  uint32_t permitted_ = 0;
  uint32_t writable_ = 0;
  bool has_read_only_ = false;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_MM_WRITE_ACCESS_H_
