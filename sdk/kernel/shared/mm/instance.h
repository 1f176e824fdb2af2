// The kernel's record of one instance of a program: who uses its addresses, and whose bytes lie
// there at present.

#ifndef BACKTAB_KERNEL_SHARED_MM_INSTANCE_H_
#define BACKTAB_KERNEL_SHARED_MM_INSTANCE_H_

#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/chunked_array.h"
#include "base/containers.h"
#include "base/list.h"
#include "host/instances.h"
#include "mm/card_marks.h"
#include "mm/taken_pages.h"
#include "shared/mm/mirror.h"
#include "shared/mm/range_map.h"

namespace kernel {

class AddressSpace;
class Image;
struct Piece;

class Instance : public Allocated, public ListNode<> {
 public:
  // Takes over the host's instance. Returns null if the kernel has no memory for it.
  static Instance* Create(Image& image, host::InstanceId id);
  // Swaps out the shared memory that is still in it.
  ~Instance();

  Image& image() const { return image_; }
  host::InstanceId id() const { return id_; }

  // The size of the memory when the kernel last looked.
  size_t size() const { return size_; }

  // Looks again, and returns what the program has grown the memory by.
  Range Measure();

  bool GrowTo(uintptr_t end);

  // Null unless the program has small cards.
  Mirror* mirror() { return mirror_ ? &*mirror_ : nullptr; }
  void AddCardTable(uintptr_t table, CardFormat format);

  // Must accompany every write of the kernel to the instance.
  void NoteWrite(Range range) {
    if (mirror_) return mirror_->Mark(range);
    if (marks_.table != 0) marks_.Mark(range);
  }

  void Zero(Range range);

  // The same without a look at the pages that are known to be zero. It need not count as a store.
  void ZeroHole(Range range);

  // Passes the range's new marks on to the mapped files that they concern.
  void CollectStores(Range range);

  // The first piece that lies in the range, at least in part; or null.
  Piece* FirstPieceIn(Range range) const;

  // The first part of the range that is either a run of zero pages, which needs no copy, or not.
  // Nothing else tells which pages the program has never touched.
  struct Run : Range {
    bool zeros;
  };
  Run FirstRunIn(Range range) const;

  // The bytes of pieces in the range that would take swap space.
  size_t CountData(Range range);

  // Pieces do not overlap. They may shrink and grow at their ends while they are in the instance.
  void AddPiece(Piece& piece);
  void RemovePiece(Piece& piece);

  // Swaps out what lies in the range.
  void Vacate(Range range);

  // Add and take back one address space's claim to the pages.
  void Claim(Range range);
  void Unclaim(Range range);

  // Whether any page of the range is claimed.
  bool IsClaimed(Range range) const { return claims_.CountUsed(range) != 0; }

  // The lowest address from `from` on at which no page of `size` bytes is claimed.
  uintptr_t FirstUnclaimed(uintptr_t from, size_t size);

  // How many address spaces live in it.
  size_t spaces = 0;

  // The address space that was activated last.
  AddressSpace* running = nullptr;

  // For addresses without a piece: the serial number of the segment that has left its bytes there,
  // or 0 if they are still zero.
  RangeMap leftovers;

 private:
  Instance(Image& image, host::InstanceId id, TakenPages* claimed_pages);

  // The first piece that ends after the address.
  ChunkedArray<Piece*>::Iterator FirstAfter(uintptr_t address) const;

  Image& image_;
  const host::InstanceId id_;
  // How many address spaces have reserved each page.
  RangeMap claims_;
  // The pages with any claim. It has pages of its own, of which most never become resident.
  TakenPages* const claimed_pages_;
  size_t size_ = 0;
  // Without a mirror, marks are never removed, and memory that has none is zero.
  CardMarks marks_;
  std::optional<Mirror> mirror_;
  // In the order of their addresses.
  ChunkedArray<Piece*> pieces_;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_MM_INSTANCE_H_
