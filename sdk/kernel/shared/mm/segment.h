// A segment is a memory object: the private memory of one address space, or one piece of shared
// memory. Each of its bytes is in exactly one place, in an instance or in swap space, so all
// processes that map it see the same. Runs of zeros take no swap space. No function here lets
// another thread run.

#ifndef BACKTAB_KERNEL_SHARED_MM_SEGMENT_H_
#define BACKTAB_KERNEL_SHARED_MM_SEGMENT_H_

#include <cstddef>
#include <cstdint>

#include "base/chunked_array.h"
#include "base/containers.h"
#include "base/interval_tree.h"
#include "base/list.h"
#include "base/ref.h"
#include "mm/pages.h"
#include "shared/mm/card_tree.h"
#include "shared/mm/instance.h"
#include "shared/mm/range_map.h"
#include "shared/mm/stack.h"
#include "shared/mm/swap.h"

namespace kernel {

class Segment;
struct Extent;

// Committed offsets of a segment that lie in one place.
struct Piece : Range, Allocated {
  enum class State : uint8_t {
    kZeros,      // nowhere yet
    kAny,        // nowhere; zeros or earlier bytes of the same segment will do
    kDead,       // nowhere; any bytes will do
    kSwapped,    // in `block` or `snapshot`, at `address`
    kInInstance  // in `instance`, at `address`
  };

  Range addresses() const { return {address, address + size()}; }

  Segment* segment = nullptr;
  State state = State::kZeros;
  uintptr_t address = 0;
  Instance* instance = nullptr;
  // Copies of the segment and other parts of a split piece may have the same.
  Ref<SwapBlock> block;
  Ref<CardTree> snapshot;
};

// What the extents of one address space have in common.
struct Residence {
  AddressSpace* space;
  Instance* instance;
  // Those whose bytes may not all lie at their addresses.
  List<Extent, Extent> misplaced{};
};

// Addresses at which an address space has a part of a segment.
struct Extent : Range, IntervalNode, ListNode<Extent>, ListNode<Residence> {
  Extent(Residence& owner, Range addresses, Segment& mapped, size_t first_offset);
  ~Extent();

  // Gives up the addresses from this one on.
  void CutAt(uintptr_t address);

  size_t OffsetOf(uintptr_t address) const { return offset + (address - begin); }
  uintptr_t AddressOf(size_t at) const { return begin + (at - offset); }
  Range offsets() const { return {offset, offset + size()}; }

  Residence& residence;
  const Ref<Segment> segment;
  const size_t offset;
};

// Ranges are those of offsets.
class Segment : public RefCounted {
 public:
  // kFile is for the pages of a shared view.
  enum class Kind : bool { kAnonymous, kFile };

  explicit Segment(Kind kind = Kind::kAnonymous);
  ~Segment() override;

  // Whether bytes had to be swapped out when there was no memory for them.
  bool lost() const { return lost_; }

  bool is_file() const { return kind_ == Kind::kFile; }
  uint32_t serial() const { return serial_; }
  // By their offsets.
  IntervalTree<Extent>& extents() { return extents_; }
  IntervalTree<Extent>::Matches ExtentsIn(Range range) const {
    return extents_.In(static_cast<int64_t>(range.begin), static_cast<int64_t>(range.end));
  }

  // Stacks that lie in it. Only a private segment has any, and its offsets are addresses.
  List<ThreadStack, ThreadStack>& stacks() { return stacks_; }

  // The child of vfork continues on its parent's stack. Of several records of one stack, the one
  // that was added last therefore counts.
  Range DeadPartOf(const ThreadStack& stack);

  // Adds the bytes of the range that it does not have yet.
  void Commit(Range range, Contents contents);
  void Discard(Range range);
  size_t CountCommitted(Range range) const;

  // The committed bytes that are not dead, and those of them that would take swap space. The second
  // reads the memory.
  size_t CountLive();
  size_t CountData();

  // Adds the bytes of the range that it does not have yet, as ones whose values do not matter.
  void AddDead(Range range);

  // Adds bytes that lie in an instance already.
  void Adopt(Range range, Instance& instance, uintptr_t address);

  // Adds a copy of a range of `source`, at the same offsets. With `direct` the bytes go straight to
  // those addresses of an instance, which must be vacant. Returns false when there is no memory.
  bool CopyFrom(Segment& source, Range range, Instance* direct);

  // The same with zeros in place of the bytes.
  void CopyZerosFrom(const Segment& source, Range range);

  // The byte at an offset, if it lies in an instance; otherwise the instance is null.
  struct Location {
    Instance* instance;
    uintptr_t address;
  };
  Location Locate(size_t offset) const;

  // Brings the bytes that the extent has to its addresses, and swaps out what lies there.
  void Place(Extent& extent, Range range);

  void SwapOut(Range range);

  // These reach the bytes wherever they are. Those that are not committed read as zeros and ignore
  // writes.
  void Read(size_t offset, Bytes to) const;
  void Write(size_t offset, ConstBytes from);
  void Zero(Range range);

  // As in mm/page_handle.h.
  void CollectStores(Range range);
  void SetChanged(Range range, bool changed);
  Range FirstChanged(Range range) const;

 private:
  // The first piece that ends after the offset.
  ChunkedArray<Piece*>::Iterator FirstAfter(size_t offset) const;
  Piece* FirstIn(Range range) const;

  // Calls `visit` with each piece and its part of the range. It may split and join pieces.
  template <typename Visit>
  void ForEachPart(Range range, Visit visit) const;

  // The same for all parts that are not dead. It must not change pieces.
  template <typename Visit>
  void ForEachLivePart(Visit visit);

  // Calls `visit` with each part of the range that has no piece.
  template <typename Visit>
  void ForEachGap(Range range, Visit visit);

  // Splits the piece so that one has exactly the range.
  Piece& Isolate(Piece& piece, Range range);
  Piece& SplitAt(Piece& piece, size_t offset);
  Piece& Add(Range range, Piece::State state);
  void Remove(Piece& piece);
  void JoinWithNeighbors(Piece& piece);

  // Cuts the range to its first part that is all live or all dead, and returns whether it is dead.
  bool BeginsDead(Range& range);

  void KeepStores(const Piece& piece, Range part);
  void MoveTo(Piece& piece, Instance& instance, uintptr_t address);
  void Leave(Piece& piece, Piece::State state);
  void Displace(const Piece& piece);
  bool MakeWritable(Piece& piece);

  const uint32_t serial_;
  const Kind kind_;
  bool lost_ = false;
  RangeMap changed_;
  // In the order of their offsets.
  ChunkedArray<Piece*> pieces_;
  IntervalTree<Extent> extents_;
  List<ThreadStack, ThreadStack> stacks_;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_MM_SEGMENT_H_
