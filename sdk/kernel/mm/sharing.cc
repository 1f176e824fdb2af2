// The linked kernel has one process. shared/mm/sharing.cc replaces this file.

#include "mm/sharing.h"

#include "thread/preemption.h"

namespace kernel {

UserAddress AddressInThisProcess(const FileView& view, int64_t offset) {
  return view.pages().start + static_cast<size_t>(offset - view.begin_offset());
}

UserAddress AddressInOtherProcesses(const FileView::Source& /*source*/) { return 0; }

long ShareWithProcesses(Region& /*region*/, const FileView::Source& /*source*/) {
  // A program that exec has started may spin on a file that another process has mapped.
  LinkPreemption();
  return 0;
}

}  // namespace kernel
