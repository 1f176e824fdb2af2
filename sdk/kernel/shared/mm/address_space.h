// The memory of a process under the shared kernel (docs/internals/processes.md).
//
// An address space lives in one instance. Several may live in the same, and Activate swaps the
// bytes that they have at the same addresses. Only the destructor lets another thread run.

#ifndef BACKTAB_KERNEL_SHARED_MM_ADDRESS_SPACE_H_
#define BACKTAB_KERNEL_SHARED_MM_ADDRESS_SPACE_H_

#include <cstddef>
#include <cstdint>

#include "base/containers.h"
#include "base/list.h"
#include "base/ref.h"
#include "base/user_memory.h"
#include "mm/mappings.h"
#include "mm/pages.h"
#include "mm/protection.h"
#include "shared/mm/image.h"
#include "shared/mm/segment.h"
#include "shared/mm/stack.h"

namespace kernel {

class AddressSpace final : public RefCounted {
 public:
  using Stack = ThreadStack;

  // Learns of each copy by fork, and of each end with a null parent. It may be null.
  using Watcher = void (*)(const AddressSpace* space, const AddressSpace* parent);
  static inline constinit Watcher watcher = nullptr;

  // For exec: the image's initial memory. These two return null when there is no memory.
  static Ref<AddressSpace> Create(Image& image);
  Ref<AddressSpace> Fork();

  // Writes the stores to mapped files, so it needs the kernel lock.
  ~AddressSpace() override;

  Image& image() const { return *image_; }
  // The instance in which its threads run; it never changes.
  host::InstanceId instance() const { return residence_.instance->id(); }

  // Brings all its pages to their addresses in its instance. Call it before every return to the
  // program; it needs no kernel lock. Returns false if pages were lost for lack of swap space. The
  // process must then be killed, as by Linux's OOM killer.
  bool Activate() { return residence_.misplaced.empty() || SwapIn(); }

  // Whether it has all addresses of the range, which does not begin at null.
  bool Contains(UserAddress address, size_t size);

  // These work from any thread, and activate the address space. They return 0 or -EFAULT.
  long Read(void* to, UserAddress from, size_t size);
  long Write(UserAddress to, const void* from, size_t size);
  long Zero(UserAddress to, size_t size);

  // The bytes that it has reserved, with the static data and the main stack.
  size_t size() const { return static_size() + reserved_bytes_; }

  // The bytes that are committed, without the dead parts of stacks.
  size_t resident_size();

  // The stack must be destroyed before its memory is used for anything else.
  void AddStack(Stack& stack);

  // The rest is for mm/pages.h, which describes it, and for shared mappings.

  uintptr_t Reserve(size_t size, Purpose purpose);
  bool ReserveAt(Range range, Placement placement);
  void Commit(Range range, Contents contents);
  void Unreserve(Range range);
  void Keep(Range range) { kept_ = range; }
  PageRun RunAt(Range range);

  size_t static_size() const { return WholePages(image_->layout().heap_begin); }
  size_t memory_size() const { return residence_.instance->size(); }
  ChunkedArray<Region>& regions() { return regions_; }
  Protection& protection() { return protection_; }
  RangeMap& fork_advice() { return fork_advice_; }
  Segment& private_segment() const { return *private_.segment; }
  Residence& residence() { return residence_; }
  List<Extent, Residence>& shared_extents() { return shared_extents_; }

 private:
  AddressSpace(Image& image, Instance& instance);

  // Gives the address space that ran last in the instance the memory that it has grown by itself.
  static void AdoptGrowth(Instance& instance);

  bool SwapIn();
  void Claim(Range range);
  size_t SharedBytes();
  bool HasSwapForCopies(size_t count);
  bool ShouldSeparateChild(size_t private_bytes);
  Instance& InstanceForChild();
  bool InheritFrom(AddressSpace& parent);
  void OmitDeadStacks(Segment& original);
  void InheritRegions(AddressSpace& parent, Range range);

  const Ref<Image> image_;
  Residence residence_;
  // All addresses, with themselves as offsets. Shared pages are not committed in its segment.
  Extent private_;
  List<Extent, Residence> shared_extents_;
  Stack idle_main_stack_;
  // 1 for the pages that it has.
  RangeMap reserved_;
  // Without the static ones and those that the program has grown the memory by.
  size_t reserved_bytes_ = 0;
  Range kept_;
  RangeMap fork_advice_;
  ChunkedArray<Region> regions_;
  Protection protection_;
};

// The calling thread's.
AddressSpace& CurrentAddressSpace();

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_MM_ADDRESS_SPACE_H_
