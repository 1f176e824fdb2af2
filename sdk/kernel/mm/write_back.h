// Decides when views and their files are made equal (mm/file_view.h):
// - A call that reads, writes, resizes or synchronizes a file does so for its range.
// - Every call does so for the ranges that several shared views have in common.
// - A timer and the end of the process write all stores.

#ifndef BACKTAB_KERNEL_MM_WRITE_BACK_H_
#define BACKTAB_KERNEL_MM_WRITE_BACK_H_

namespace kernel {

class FileView;

// Call this when a view has been created or has changed its range or its kind.
void WatchView(FileView& view);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_MM_WRITE_BACK_H_
