// A compiled program, and the instances in which its processes run.

#ifndef BACKTAB_KERNEL_SHARED_MM_IMAGE_H_
#define BACKTAB_KERNEL_SHARED_MM_IMAGE_H_

#include <cstddef>

#include "base/ref.h"
#include "gate/interface.h"
#include "host/instances.h"
#include "shared/mm/instance.h"
#include "shared/mm/segment.h"

namespace kernel {

// The last reference drops the image and its instances.
class Image : public RefCounted {
 public:
  explicit Image(host::ImageId id) : id_(id) {}
  ~Image() override;

  host::ImageId id() const { return id_; }

  // Valid once an address space was created from it.
  const ImageLayout& layout() const { return layout_; }

  // The rest is for AddressSpace.

  // The static data that can change, and the main stack, as a new process has them.
  Segment& initial_memory() const { return *initial_; }

  bool has_mirrors() const { return cards_ == &kSmallCards; }
  size_t CountBusyInstances() const;

  // These return null if there is no such instance.
  Instance* IdleInstance() const;
  Instance* LeastUsedInstance() const;
  // Beyond a limit for all images together, only an image without instances gets one.
  Instance* NewInstance();

  // Keeps an instance for later processes, after its last one has left.
  static void Retire(Instance& instance);

 private:
  bool TakeSnapshot(Instance& instance);
  uintptr_t card_table() const { return layout_.heap_begin - cards_->table_size(); }

  const host::ImageId id_;
  ImageLayout layout_{};
  // Null without write barriers.
  const CardFormat* cards_ = nullptr;
  Ref<Segment> initial_;
  // Where a new instance has bytes other than zero.
  RangeMap initialized_;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_MM_IMAGE_H_
