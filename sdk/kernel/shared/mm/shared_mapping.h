// The backing of a region that processes can share: anonymous memory, a file, or a segment of
// System V. It is a list of extents, whose segments other address spaces may have, too.

#ifndef BACKTAB_KERNEL_SHARED_MM_SHARED_MAPPING_H_
#define BACKTAB_KERNEL_SHARED_MM_SHARED_MAPPING_H_

#include <cstddef>
#include <cstdint>

#include "base/containers.h"
#include "base/ref.h"
#include "mm/file_view.h"
#include "mm/mappings.h"
#include "shared/mm/segment.h"

namespace kernel {

class AddressSpace;

class SharedMapping final : public Backing {
 public:
  // These map into reserved pages of the calling process.
  static Ref<SharedMapping> OfSegment(Range addresses, Segment& segment, size_t offset,
                                      bool may_write);
  // `moving` are addresses that the mapping replaces.
  static long OfFile(Range addresses, const FileView::Source& source, bool writable, Range moving,
                     Ref<Backing>& backing);

  // The address at which the calling process's instance has this offset of a segment or file, or 0.
  static UserAddress PresentAddress(Segment& segment, size_t offset);
  static UserAddress PresentAddress(MappedFile& file, int64_t offset);

  // The mapping that has an address of the calling process, or null.
  static SharedMapping* At(UserAddress address);

  ~SharedMapping() override;

  // For fork: a part of it in another address space.
  Ref<Backing> Duplicate(AddressSpace& space, Range addresses) const;

  // What lies at an address: a file with an offset in it, or else a segment.
  struct Origin {
    const MappedFile* file;
    Segment* segment;
    uint64_t offset;

    bool operator==(const Origin&) const = default;
  };
  Origin OriginOf(UserAddress address) const;

  // For anonymous memory that is attached once more.
  void GrantWriting() { may_write_ = true; }

  Ref<Backing> Split(UserAddress address) override;
  bool IsContinuedBy(const Backing& next) const override;
  long MapAgain(UserAddress from, size_t leaving, UserAddress to, size_t size,
                Ref<Backing>& backing) override;
  void GrantWriting(Inode& inode) override;
  long AllowWrites() override;
  long Flush(UserAddress begin, UserAddress end) override;
  long Sync(UserAddress begin, UserAddress end) override;
  long Reload(UserAddress begin, UserAddress end) override;
  UserAddress BackedEnd() const override;

 private:
  struct Part : Extent, Allocated {
    using Extent::Extent;

    // Keeps the segment equal to its file; the view's addresses are offsets of the segment. Null
    // for anonymous memory.
    Ref<FileView> view;
  };

  SharedMapping(AddressSpace& space, bool may_write) : space_(space), may_write_(may_write) {}

  Part& AddPart(Range addresses, Segment& segment, size_t offset, FileView* view);
  bool CanUse(const FileView& view, int64_t offset, Range addresses, Range moving) const;
  long AddFilePart(Range& rest, const FileView::Source& source, Range moving);

  AddressSpace& space_;
  bool may_write_;
  bool writable_ = false;
  // In the order of their addresses, without gaps.
  Vector<Part*> parts_;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_MM_SHARED_MAPPING_H_
