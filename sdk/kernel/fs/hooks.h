// How shared mappings and inotify tie into files. A hook is null until its feature is first used.

#ifndef BACKTAB_KERNEL_FS_HOOKS_H_
#define BACKTAB_KERNEL_FS_HOOKS_H_

#include <cstddef>
#include <cstdint>

#include "fs/entry.h"
#include "fs/inode.h"

namespace kernel {

// For regular files. Identify the file by inode.id(). Inode's own Read, Write and Resize call none
// of these, so a hook may use them. A negative errno from a hook fails the call.
struct MappingHooks {
  // Before a program reads or writes the range: the file must get what mappings changed there.
  long (*before_access)(Inode& inode, int64_t offset, size_t size);
  // After a program has written the range. The kernel lock has been held since before_access.
  long (*after_write)(Inode& inode, int64_t offset, size_t size);
  long (*after_resize)(Inode& inode, int64_t new_size);
  // Before fsync and its relatives, with null for all files.
  long (*before_sync)(Inode* inode);
  // Whether the file has a shared mapping that may write, which F_SEAL_WRITE refuses.
  bool (*is_mapped_for_writing)(Inode& inode);
};
extern constinit MappingHooks mapping_hooks;

// The size to which a regular file may grow (shared/mm/file_limit.cc).
using LargestSizeHook = int64_t (*)(Inode& inode);
inline constinit LargestSizeHook largest_size_hook = nullptr;

// Gets inotify's events (IN_MODIFY and so on) with the name that they happened to.
// IN_DELETE, IN_MOVED_FROM and IN_MOVED_TO get an entry that has the respective name.
using ChangeHook = void (*)(Entry& entry, uint32_t event);
inline constinit ChangeHook change_hook = nullptr;

// More events for change_hook. The file's link count has changed; the entry of a removed name is
// being destroyed.
inline constexpr uint32_t kLinksChanged = 1U << 16;
inline constexpr uint32_t kRemovedNameReleased = 1U << 17;

// Added to the event of a call that sets a size or a time, which IN_EXCL_UNLINK does not hide.
inline constexpr uint32_t kAttributeSet = 1U << 18;

inline void ReportChange(Entry& entry, uint32_t event) {
  if (change_hook != nullptr) change_hook(entry, event);
}

}  // namespace kernel

#endif  // BACKTAB_KERNEL_FS_HOOKS_H_
