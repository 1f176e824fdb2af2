// The linked kernel has one process. shared/mm/sharing.cc replaces this file.

#include "mm/sharing.h"

namespace kernel {

UserAddress AddressInOtherProcesses(const FileView::Source& /*source*/) { return 0; }

long ShareWithProcesses(Region& /*region*/, const FileView::Source& /*source*/) { return 0; }

}  // namespace kernel
