// Replaces mm/sharing.cc.

#include "mm/sharing.h"

#include "shared/mm/shared_mapping.h"

namespace kernel {

UserAddress AddressInOtherProcesses(const FileView::Source& source) {
  MappedFile* const file = source.inode ? MappedFile::Find(*source.inode) : nullptr;
  return file != nullptr ? SharedMapping::PresentAddress(*file, source.offset) : 0;
}

long ShareWithProcesses(Region& region, const FileView::Source& source) {
  const Range addresses = {region.begin, region.end};
  if (source.inode) {
    return SharedMapping::OfFile(addresses, source, (region.protection & PROT_WRITE) != 0, {},
                                 region.backing);
  }
  region.backing = SharedMapping::OfSegment(addresses, *MakeRef<Segment>(), 0, true);
  return 0;
}

}  // namespace kernel
