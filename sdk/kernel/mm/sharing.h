// What MAP_SHARED means between processes.

#ifndef BACKTAB_KERNEL_MM_SHARING_H_
#define BACKTAB_KERNEL_MM_SHARING_H_

#include "mm/file_view.h"
#include "mm/mappings.h"

namespace kernel {

// The address at which the calling process has this offset of a shared view's file in that view, or
// 0.
UserAddress AddressInThisProcess(const FileView& view, int64_t offset);

// The address at which a new mapping of the source would need no copies, or 0.
UserAddress AddressInOtherProcesses(const FileView::Source& source);

// Gives a new shared region a backing that other processes can map, if there can be any. The source
// of anonymous memory has no inode. Returns 0 or a negative errno.
long ShareWithProcesses(Region& region, const FileView::Source& source);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_MM_SHARING_H_
