// Whether mprotect may make a region writable.
//
// Mappings of one range of a file have one address, so a call does not say which of them it means.
// It is taken to mean one with exactly its range, or else one that contains its range. Write access
// is refused if the call could mean any mapping that may never write.

#ifndef BACKTAB_KERNEL_MM_WRITE_ACCESS_H_
#define BACKTAB_KERNEL_MM_WRITE_ACCESS_H_

#include <cstdint>

#include "base/containers.h"
#include "base/user_memory.h"

namespace kernel {

// A range is that of the whole call, and may reach beyond the region. A region without recorded
// mappings may write.
class WriteAccess {
 public:
  void AddMapping(UserAddress begin, UserAddress end, bool may_write);

  // After munmap.
  void RemoveMapping(UserAddress begin, UserAddress end);

  // For mremap: only the mapping that the call means, with its new range.
  WriteAccess Remapped(UserAddress begin, UserAddress end, UserAddress to, size_t size) const;

  // After mremap has grown a mapping in place.
  void Extend(UserAddress begin, UserAddress end, size_t size);

  // Whether the call means a mapping that may never write.
  bool IsReadOnly(UserAddress begin, UserAddress end) const;

  bool MayBecomeWritable(UserAddress begin, UserAddress end) const;

 private:
  // Mappings that no call can tell apart.
  struct Group {
    UserAddress begin = UINTPTR_MAX;
    UserAddress end = 0;
    uint32_t count = 0;
    // Both stay set after munmap, since any of the mappings may be among those that are left.
    bool has_writable = false;
    bool has_read_only = false;

    void Merge(const Group& other);
  };

  enum class Fit : uint8_t { kOverlaps, kContains, kEquals };

  static Fit FitOf(const Group& group, UserAddress begin, UserAddress end);
  Fit BestFit(UserAddress begin, UserAddress end) const;
  // The sum of the groups with the best fit. Fits above `enough` count as no better.
  Group Candidates(UserAddress begin, UserAddress end, Fit enough = Fit::kEquals) const;
  void Add(const Group& added);

  Vector<Group> groups_;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_MM_WRITE_ACCESS_H_
