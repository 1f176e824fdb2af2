// System V shared memory. An attachment is an ordinary shared region, so fork, exec and munmap need
// to know nothing of it.

#include <algorithm>
#include <utility>

#include "host/memory.h"
#include "mm/heap_pages.h"
#include "mm/mappings.h"
#include "process/identity.h"
#include "shared/ipc/objects.h"
#include "shared/mm/address_space.h"
#include "shared/mm/shared_mapping.h"
#include "system_call.h"

namespace kernel::ipc {
namespace {

// Linux's values.
constexpr int kHugePages = 04000;
constexpr int kReadOnly = 010000;
constexpr int kRound = 020000;
constexpr int kRemap = 040000;
constexpr int kExecutable = 0100000;
enum : int { kLock = 11, kUnlock = 12, kStatIndex = 13, kUsage = 14, kStatAnyIndex = 15 };
constexpr uint32_t kModeDestroyed = 01000;
constexpr uint32_t kModeLocked = 02000;
constexpr uint32_t kExecute = 0100;

constexpr size_t kMostSegments = 4096;

// Linux's struct shmid64_ds.
struct Status {
  Permissions permissions;
  uint32_t size;
  Time attached;
  Time detached;
  Time changed;
  int32_t creator;
  int32_t last_process;
  uint32_t attachments;
  uint32_t unused[2];
};

constinit Table table(kMostSegments);

struct SharedMemory : Object {
  size_t size = 0;
  int creator = ProcessId();
  int last_process = 0;
  Time attached;
  Time detached;
  Segment* segment = nullptr;
  // After IPC_RMID only the attachments keep the segment alive.
  Ref<Segment> keeper;
  HashLink by_segment;
};

// By the address of the Segment.
constinit HashIndex<SharedMemory> segments;

// Takes its identifier with it.
class NamedSegment final : public Segment {
 public:
  explicit NamedSegment(SharedMemory& memory) : memory_(memory) {
    segments.Insert(memory, memory.by_segment,
                    reinterpret_cast<uintptr_t>(static_cast<Segment*>(this)));
  }
  ~NamedSegment() override {
    memory_.by_segment.Unlink();
    table.Remove(memory_);
  }

 private:
  SharedMemory& memory_;
};

SharedMemory* Find(int id) { return static_cast<SharedMemory*>(table.Find(id)); }

// The memory of which the region is a part, if that was attached at `address`.
SharedMemory* MemoryOf(const Region& region, UserAddress address) {
  if (!region.shared || region.begin < address) return nullptr;
  const auto origin = static_cast<SharedMapping&>(*region.backing).OriginOf(region.begin);
  if (origin.offset != region.begin - address) return nullptr;
  return segments.Find(reinterpret_cast<uintptr_t>(origin.segment)).front();
}

// The memory of the first such region before `end`.
SharedMemory* FindAttached(UserAddress address, UserAddress end) {
  for (const Region& region : RegionsIn(address, end)) {
    if (SharedMemory* const memory = MemoryOf(region, address)) return memory;
  }
  return nullptr;
}

uint32_t CountAttachments(Segment& segment) {
  uint32_t count = 0;
  for (const Extent& extent : segment.extents().All()) {
    for (const Region& region : extent.residence.space->regions()) {
      if (region.begin == extent.begin) count += region.users;
    }
  }
  return count;
}

// The first address at which the calling process has a part of the segment, or 0.
UserAddress OwnAttachment(Segment& segment) {
  for (const Extent& extent : segment.extents().All()) {
    if (extent.residence.space == &CurrentAddressSpace()) return extent.AddressOf(0);
  }
  return 0;
}

// Bytes can be at only one address of a process, so a second attachment shares the first.
long AttachAgain(UserAddress address, size_t size, int protection, Segment& segment) {
  const SharedMapping* const mapping = SharedMapping::At(address);
  if (mapping == nullptr || mapping->OriginOf(address).segment != &segment ||
      !IsOneMapping(address, address + size)) {
    return -EINVAL;
  }
  const bool writes = (protection & PROT_WRITE) != 0;
  for (Region& region : IsolateRegions(address, address + size)) {
    region.AddUser(address, address + size, protection, writes);
    if (writes) static_cast<SharedMapping&>(*region.backing).GrantWriting();
  }
  return 0;
}

long Reserve(UserAddress& address, size_t size, int flags, Segment& segment) {
  if (address != 0) {
    if (address + size < address) return -EINVAL;
    const PageRun run = PageRunAt(address, size);
    const bool is_free = run.owner == PageOwner::kNone && run.size == size;
    return is_free || (flags & kRemap) != 0 ? ReplaceRegions(address, size) : -EINVAL;
  }
  if (!MayGrow(size, 0)) return -ENOMEM;
  address = SharedMapping::PresentAddress(segment, 0);
  if (address == 0 || !ReservePagesAt(address, size)) address = ReservePages(size);
  return address != 0 ? 0 : -ENOMEM;
}

long Stat(const SharedMemory& memory, User<Status> to) {
  return to.Write({memory.permissions,
                   static_cast<uint32_t>(memory.size),
                   memory.attached,
                   memory.detached,
                   memory.changed,
                   memory.creator,
                   memory.last_process,
                   CountAttachments(*memory.segment),
                   {}});
}

long ReportLimits(UserAddress to) {
  // Linux's struct shminfo64.
  const uint32_t limits[9] = {host::kMostMemory, 1, kMostSegments, kMostSegments, UINT32_MAX >> 1};
  RETURN_IF_ERROR(CopyOut(to, limits, sizeof limits));
  return table.highest_index();
}

long ReportUsage(UserAddress to) {
  // Linux's struct shm_info.
  uint32_t usage[6] = {static_cast<uint32_t>(table.count())};
  table.ForEach<SharedMemory>([&](const SharedMemory& memory) {
    usage[1] += WholePages(memory.size) / kPageSize;
    usage[2] += memory.segment->CountCommitted({0, WholePages(memory.size)}) / kPageSize;
  });
  RETURN_IF_ERROR(CopyOut(to, usage, sizeof usage));
  return table.highest_index();
}

}  // namespace

SYSTEM_CALL(shmget, (int key, size_t size, int flags)) {
  const auto fits = [&](const Object& found) {
    return size <= static_cast<const SharedMemory&>(found).size;
  };
  const long id = table.Get(key, flags, fits, [&](Ref<Object>& object) -> long {
    if (size == 0 || size > host::kMostMemory) return -EINVAL;
    if ((flags & kHugePages) != 0) return -ENOMEM;
    const auto memory = MakeRef<SharedMemory>();
    memory->size = size;
    object = memory;
    return 0;
  });
  if (SharedMemory* const memory = Find(static_cast<int>(id)); memory && !memory->segment) {
    memory->keeper = memory->segment = new NamedSegment(*memory);
  }
  return id;
}

SYSTEM_CALL(shmat, (int id, UserAddress address, int flags)) {
  if (address % kPageSize != 0 && (flags & kRound) == 0) return -EINVAL;
  address -= address % kPageSize;
  if (address == 0 && (flags & kRemap) != 0) return -EINVAL;
  SharedMemory* const memory = Find(id);
  if (memory == nullptr) return -EINVAL;
  const bool writes = (flags & kReadOnly) == 0;
  const bool executes = (flags & kExecutable) != 0;
  RETURN_IF_ERROR(memory->Check(kRead | (writes ? kWrite : 0) | (executes ? kExecute : 0)));
  const int protection = PROT_READ | (writes ? PROT_WRITE : 0) | (executes ? PROT_EXEC : 0);
  const size_t size = WholePages(memory->size);
  // SHM_REMAP may replace the last attachment.
  const Ref<Segment> segment = memory->segment;

  const UserAddress own = OwnAttachment(*segment);
  if (own != 0 && !(address == own && (flags & kRemap) != 0)) {
    if (address != 0) return -EINVAL;
    address = own;
    RETURN_IF_ERROR(AttachAgain(address, size, protection, *segment));
  } else {
    RETURN_IF_ERROR(Reserve(address, size, flags, *segment));
    Region region{.begin = address, .end = address + size, .shared = true, .users = 0};
    region.AddUser(address, address + size, protection, writes);
    region.backing = SharedMapping::OfSegment({address, address + size}, *segment, 0, writes);
    AddRegion(std::move(region));
  }
  memory->attached = Time::Now();
  memory->last_process = ProcessId();
  return static_cast<long>(address);
}

SYSTEM_CALL(shmdt, (UserAddress address)) {
  if (address % kPageSize != 0) return -EINVAL;
  // The program may have unmapped or split parts of the attachment.
  SharedMemory* memory = FindAttached(address, address + 1);
  if (memory == nullptr) memory = FindAttached(address, host::kMostMemory);
  if (memory == nullptr) return -EINVAL;
  const auto end = static_cast<UserAddress>(
      std::min<uint64_t>(uint64_t{address} + memory->size, host::kMostMemory));
  Vector<Range> parts;
  for (const Region& region : RegionsIn(address, end)) {
    if (MemoryOf(region, address) == memory) parts.push_back({region.begin, region.end});
  }
  memory->detached = Time::Now();
  memory->last_process = ProcessId();
  for (const Range part : parts) Unmap(part.begin, part.size());
  return 0;
}

SYSTEM_CALL(shmctl, (int id, int command, User<Status> status)) {
  if (id < 0) return -EINVAL;
  if (command == kInfo) return ReportLimits(status.address());
  if (command == kUsage) return ReportUsage(status.address());
  Status wanted{};
  if (command == kSet) RETURN_IF_ERROR(status.Read(wanted));
  const bool by_index = command == kStatIndex || command == kStatAnyIndex;
  auto* const memory = static_cast<SharedMemory*>(by_index ? table.AtIndex(id) : table.Find(id));
  if (memory == nullptr) return -EINVAL;
  switch (command) {
    case kStat:
    case kStatIndex:
    case kStatAnyIndex:
      if (command != kStatAnyIndex) RETURN_IF_ERROR(memory->Check(kRead));
      RETURN_IF_ERROR(Stat(*memory, status));
      return by_index ? memory->id : 0;
    case kSet:
      return memory->SetPermissions(wanted.permissions);
    case kRemove:
      memory->DropKey();
      memory->permissions.mode |= kModeDestroyed;
      // Dropping the segment may destroy `memory`, so the reference leaves it first.
      std::exchange(memory->keeper, nullptr);
      return 0;
    case kLock:
      memory->permissions.mode |= kModeLocked;
      return 0;
    case kUnlock:
      memory->permissions.mode &= ~kModeLocked;
      return 0;
    default:
      return -EINVAL;
  }
}

}  // namespace kernel::ipc
