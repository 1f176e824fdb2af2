#include "shared/mm/address_space.h"

#include <algorithm>
#include <utility>

#include "host/memory.h"
#include "mm/file_view.h"
#include "shared/mm/shared_mapping.h"

namespace kernel {
namespace {

constexpr Range kAllAddresses = {0, host::kMostMemory};

// Up to this size, swapping at each switch takes about as long as the switch itself.
constexpr size_t kLargestSmallProcess = size_t{512} << 10;

// With write barriers, a process from this size on gets an instance even if that needs a replica of
// more shared memory than it has private memory, within these limits.
constexpr size_t kSmallestLargeProcess = size_t{16} << 20;
constexpr size_t kMostSharedPerPrivate = 8;
constexpr size_t kMostReplicated = size_t{1} << 30;

// The value of a page in `reserved_`.
constexpr uint32_t kReserved = 1;

}  // namespace

AddressSpace::AddressSpace(Image& image, Instance& instance)
    : image_(&image),
      residence_{this, &instance},
      private_(residence_, kAllAddresses, *MakeRef<Segment>(), 0) {
  ++instance.spaces;
  idle_main_stack_.low = image.layout().stack_low;
  idle_main_stack_.top = idle_main_stack_.pointer = image.layout().stack_pointer;
  private_segment().stacks().PushBack(idle_main_stack_);
}

AddressSpace::~AddressSpace() {
  if (watcher != nullptr) watcher(this, nullptr);
  regions_.Clear();
  Instance& instance = *residence_.instance;
  AdoptGrowth(instance);
  if (instance.running == this) instance.running = nullptr;
  while (private_segment().stacks().PopFront() != nullptr) continue;
  Unreserve(kAllAddresses);
  if (--instance.spaces == 0) Image::Retire(instance);
}

Ref<AddressSpace> AddressSpace::Create(Image& image) {
  Instance* instance = image.IdleInstance();
  if (instance == nullptr) instance = image.NewInstance();
  if (instance == nullptr) instance = image.LeastUsedInstance();
  if (instance == nullptr) return nullptr;
  AdoptGrowth(*instance);
  const Ref<AddressSpace> space = new AddressSpace(image, *instance);
  space->Claim({0, space->static_size()});
  const bool created =
      space->private_segment().CopyFrom(image.initial_memory(), kAllAddresses, nullptr) &&
      (instance->spaces == 1 || space->HasSwapForCopies(1));
  return created ? space : nullptr;
}

Ref<AddressSpace> AddressSpace::Fork() {
  AdoptGrowth(*residence_.instance);
  const Ref<AddressSpace> child = new AddressSpace(*image_, InstanceForChild());
  if (watcher != nullptr) watcher(child.get(), this);
  return child->InheritFrom(*this) ? child : nullptr;
}

// In the parent's instance each switch copies the private bytes out and in; in another one it moves
// the shared bytes. With write barriers those are the private bytes that have changed since the
// fork, which only become more, or the shared bytes that have changed since the last switch.
bool AddressSpace::ShouldSeparateChild(size_t private_bytes) {
  const size_t shared_bytes = SharedBytes();
  return shared_bytes < private_bytes / 2 ||
         (image_->has_mirrors() && private_bytes >= kSmallestLargeProcess &&
          shared_bytes / kMostSharedPerPrivate <= private_bytes &&
          shared_bytes <= kMostReplicated / (image_->CountBusyInstances() + 1));
}

Instance& AddressSpace::InstanceForChild() {
  const size_t private_bytes = private_segment().CountLive();
  Instance* instance = nullptr;
  if (ShouldSeparateChild(private_bytes)) {
    instance = image_->IdleInstance();
    if (private_bytes > kLargestSmallProcess) {
      if (instance == nullptr) instance = image_->NewInstance();
      // With write barriers, the parent's instance has nearly all of the child's bytes in place.
      if (instance == nullptr && !image_->has_mirrors()) {
        instance = image_->LeastUsedInstance();
      }
    }
  }
  if (instance == nullptr) return *residence_.instance;
  AdoptGrowth(*instance);
  if (instance->GrowTo(reserved_.End())) return *instance;
  if (instance->spaces == 0) Image::Retire(*instance);
  return *residence_.instance;
}

bool AddressSpace::InheritFrom(AddressSpace& parent) {
  Instance& instance = *residence_.instance;
  const bool alone = instance.spaces == 1;
  if (alone) {
    instance.Vacate(kAllAddresses);
  } else if (!parent.HasSwapForCopies(image_->has_mirrors() ? 1 : 2)) {
    return false;
  }
  idle_main_stack_.pointer = parent.private_segment().DeadPartOf(parent.idle_main_stack_).end;
  parent.reserved_.ForEach(kAllAddresses, [&](RangeMap::Run run) {
    if (run.value != 0) Claim(run);
  });
  reserved_bytes_ = parent.reserved_bytes_;
  fork_advice_ = parent.fork_advice_;
  protection_ = parent.protection_;

  bool copied = true;
  parent.fork_advice_.ForEach(kAllAddresses, [&](RangeMap::Run run) {
    if ((run.value & kOmitOnFork) != 0) return Unreserve(run);
    InheritRegions(parent, run);
    if ((run.value & kWipeOnFork) == 0) {
      copied = copied && private_segment().CopyFrom(parent.private_segment(), run,
                                                    alone ? &instance : nullptr);
    } else {
      private_segment().CopyZerosFrom(parent.private_segment(), run);
    }
  });
  OmitDeadStacks(parent.private_segment());
  return copied;
}

// No thread of the child runs on these, unless AddStack says so. A stack that the program has
// provided stays whole, because the child may use it for something else.
void AddressSpace::OmitDeadStacks(Segment& original) {
  for (const Stack& stack : original.stacks()) {
    fork_advice_.ForEach(original.DeadPartOf(stack), [&](RangeMap::Run run) {
      if ((run.value & kThreadStack) != 0) private_segment().Discard(run);
    });
  }
}

void AddressSpace::InheritRegions(AddressSpace& parent, Range range) {
  const auto is_before = [&](const Region& region) { return region.end <= range.begin; };
  for (const Region& original :
       RegionSlice{parent.regions_.PartitionPoint(is_before), parent.regions_.end()}) {
    const Range part = Intersect({original.begin, original.end}, range);
    if (part.empty()) break;
    Region& region = *regions_.Insert(regions_.end(), original);
    region.begin = part.begin;
    region.end = part.end;
    if (region.shared) {
      region.backing = static_cast<SharedMapping&>(*original.backing).Duplicate(*this, part);
    } else if (region.backing) {
      region.backing = static_cast<FileView&>(*original.backing)
                           .Duplicate({&private_segment(), part.begin}, part.size());
    }
  }
}

// Pages that are zero now are overcommitted. Finding them takes time, and is seldom needed.
bool AddressSpace::HasSwapForCopies(size_t count) {
  const auto fits = [count](size_t size) {
    return HasSwapFor(count * std::min(size, host::kMostMemory / count));
  };
  return fits(private_segment().CountLive()) || fits(private_segment().CountData());
}

size_t AddressSpace::SharedBytes() {
  size_t bytes = 0;
  for (const Extent& extent : shared_extents_) {
    bytes += extent.segment->CountCommitted(extent.offsets());
  }
  return bytes;
}

size_t AddressSpace::resident_size() { return private_segment().CountLive() + SharedBytes(); }

void AddressSpace::AddStack(Stack& stack) {
  stack.successor = stack.low == idle_main_stack_.low ? &idle_main_stack_ : nullptr;
  private_segment().stacks().PushBack(stack);
  fork_advice_.ForEach({stack.low, stack.top}, [&](RangeMap::Run run) {
    if ((run.value & kThreadStack) != 0) private_segment().AddDead(run);
  });
}

bool AddressSpace::SwapIn() {
  AdoptGrowth(*residence_.instance);
  residence_.instance->running = this;
  // While mremap moves a mapping, two extents compete for the same bytes. One stays misplaced.
  List<Extent, Extent> waiting;
  while (Extent* const extent = residence_.misplaced.front()) waiting.PushBack(*extent);
  bool lost = false;
  while (Extent* const extent = waiting.front()) {
    extent->segment->Place(*extent, extent->offsets());
    extent->ListNode<Extent>::Unlink();
    if (!extent->segment->lost()) continue;
    lost = true;
    residence_.misplaced.PushBack(*extent);
  }
  return !lost;
}

void AddressSpace::AdoptGrowth(Instance& instance) {
  const Range grown = instance.Measure();
  if (grown.empty() || instance.running == nullptr) return;
  instance.running->Claim(grown);
  instance.running->private_segment().Adopt(grown, instance, grown.begin);
}

bool AddressSpace::Contains(UserAddress address, size_t size) {
  if (size == 0) return true;
  if (address == 0 || address >= host::kMostMemory || size > host::kMostMemory - address) {
    return false;
  }
  const Range range = {address, address + size};
  if (range.end > memory_size()) AdoptGrowth(*residence_.instance);
  const RangeMap::Run run = reserved_.FirstIn(range);
  return run.value != 0 && run.end == range.end;
}

long AddressSpace::Read(void* to, UserAddress from, size_t size) {
  if (size == 0) return 0;
  if (!Contains(from, size) || !Activate()) return -EFAULT;
  host::Copy(host::KernelLocation(to), {instance(), from}, size);
  return 0;
}

long AddressSpace::Write(UserAddress to, const void* from, size_t size) {
  if (size == 0) return 0;
  if (!Contains(to, size) || !Activate()) return -EFAULT;
  host::Copy({instance(), to}, host::KernelLocation(from), size);
  residence_.instance->NoteWrite({to, to + size});
  return 0;
}

long AddressSpace::Zero(UserAddress to, size_t size) {
  if (size == 0) return 0;
  if (!Contains(to, size) || !Activate()) return -EFAULT;
  residence_.instance->Zero({to, to + size});
  return 0;
}

void AddressSpace::Claim(Range range) {
  reserved_.Assign(range, kReserved);
  residence_.instance->Claim(range);
}

uintptr_t AddressSpace::Reserve(size_t size, Purpose purpose) {
  if (size == 0 || size > host::kMostMemory) return 0;
  AdoptGrowth(*residence_.instance);
  const auto reserve = [&](uintptr_t address) {
    return address <= host::kMostMemory - size &&
           ReserveAt({address, address + size}, Placement::kRequired);
  };
  // Addresses that no other address space has are never swapped.
  Instance& instance = *residence_.instance;
  const uintptr_t first = instance.FirstUnclaimed(0, size);
  if (purpose == Purpose::kHeap && first < kept_.end && kept_.begin < first + size) {
    if (const uintptr_t later = instance.FirstUnclaimed(kept_.end, size); reserve(later))
      return later;
  }
  if (reserve(first)) return first;
  const uintptr_t contested = reserved_.FirstGap(0, size);
  if (contested == first || contested > host::kMostMemory - size) return 0;
  const size_t swapped = instance.CountData({contested, contested + size});
  return HasSwapFor(swapped) && reserve(contested) ? contested : 0;
}

bool AddressSpace::ReserveAt(Range range, Placement placement) {
  Instance& instance = *residence_.instance;
  AdoptGrowth(instance);
  if (range.end < range.begin || reserved_.CountUsed(range) != 0) return false;
  if (placement == Placement::kPreferred && instance.IsClaimed(range)) return false;
  if (!instance.GrowTo(range.end)) return false;
  Claim(range);
  reserved_bytes_ += range.size();
  return true;
}

void AddressSpace::Commit(Range range, Contents contents) {
  if (contents == Contents::kZeros) private_segment().Zero(range);
  private_segment().Commit(range, contents);
}

void AddressSpace::Unreserve(Range range) {
  private_segment().Discard(range);
  reserved_.ForEach(range, [&](RangeMap::Run run) {
    if (run.value == 0) return;
    residence_.instance->Unclaim(run);
    reserved_bytes_ -= std::min(reserved_bytes_, run.size());
  });
  reserved_.Assign(range, 0);
  fork_advice_.Assign(range, 0);
}

PageRun AddressSpace::RunAt(Range range) {
  AdoptGrowth(*residence_.instance);
  const RangeMap::Run run = reserved_.FirstIn(range);
  return {run.value != 0 ? PageOwner::kProgram : PageOwner::kNone, run.size()};
}

}  // namespace kernel
