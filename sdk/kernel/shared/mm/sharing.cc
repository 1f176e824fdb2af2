// Replaces mm/sharing.cc.

#include "mm/sharing.h"

#include "shared/mm/address_space.h"
#include "shared/mm/shared_mapping.h"

namespace kernel {

UserAddress AddressInThisProcess(const FileView& view, int64_t offset) {
  const auto at = static_cast<size_t>(offset - view.begin_offset());
  for (const Extent& extent : view.pages().segment->ExtentsIn({at, at + 1})) {
    if (extent.residence.space == &CurrentAddressSpace()) return extent.AddressOf(at);
  }
  return 0;
}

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
