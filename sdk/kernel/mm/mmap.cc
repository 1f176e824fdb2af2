// mmap2.

#include <sys/mman.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <utility>

#include "fd/table.h"
#include "fs/locks.h"
#include "fs/path_file.h"
#include "host/memory.h"
#include "mm/file_view.h"
#include "mm/heap_pages.h"
#include "mm/mappings.h"
#include "mm/pages.h"
#include "mm/sharing.h"
#include "system_call.h"

namespace kernel {
namespace {

// Linux's default for vm.mmap_min_addr.
constexpr UserAddress kLowestAddress = 65536;

// Linux's default for vm.max_map_count. Mappings that share their pages take no address space, so
// nothing else limits their number.
constexpr uint32_t kMostMappings = 65530;

// The flags that MAP_SHARED_VALIDATE accepts for an ordinary file.
constexpr int kKnownFlags = MAP_TYPE | MAP_FIXED | MAP_ANONYMOUS | MAP_GROWSDOWN | MAP_DENYWRITE |
                            MAP_EXECUTABLE | MAP_LOCKED | MAP_NORESERVE | MAP_POPULATE |
                            MAP_NONBLOCK | MAP_STACK | MAP_FIXED_NOREPLACE;

// Sets the inode and may_write. /dev/zero gives anonymous memory, and so no inode.
long CheckFile(File& file, bool writable, FileView::Source& source) {
  const bool writes_file = source.shared && writable;
  if (!file.readable() || (writes_file && !file.writable())) return -EACCES;
  const PathFile* const opened = PathFile::From(&file);
  if (opened == nullptr) return -ENODEV;
  Inode& inode = opened->inode();
  const int* const seals = inode.seals();
  const bool sealed = seals != nullptr && (*seals & (F_SEAL_WRITE | F_SEAL_FUTURE_WRITE)) != 0;
  source.may_write = file.writable() && !sealed;
  if (!inode.is_regular()) {
    Status status;
    RETURN_IF_ERROR(file.Stat(status));
    return S_ISCHR(status.mode) && status.special_device == makedev(1, 5) ? 0 : -ENODEV;
  }
  if (inode.id().device == kSyntheticDevice) return -ENODEV;
  if (writes_file && sealed) return -EPERM;
  source.inode = &inode;
  return 0;
}

// munmap cannot tell equal mappings at one address apart. Where it could release the wrong locks,
// they share their pages only if there are stores to show.
bool MayShare(const Region& region, const File& file, int protection) {
  if (((region.protection | protection) & PROT_WRITE) != 0) return true;
  const File& other = *region.files->file;
  return &other == &file || (!HoldsLocks(other) && !HoldsLocks(file));
}

// The address at which shared mappings have the whole range of the file already, or 0.
UserAddress FindSharedCopy(const File& file, const FileView::Source& source, size_t size,
                           int protection) {
  MappedFile* const mapped = MappedFile::Find(*source.inode);
  if (mapped == nullptr) return 0;
  const auto may_share = [&](const Region& region) { return MayShare(region, file, protection); };
  for (const FileViews& views : mapped->shared_views()) {
    for (const FileView& view : views.In(source.offset, source.offset + 1)) {
      const UserAddress address = AddressInThisProcess(view, source.offset);
      const UserAddress end = address + size;
      if (address != 0 && end > address && IsOneMapping(address, end) &&
          std::ranges::all_of(RegionsIn(address, end), may_share)) {
        return address;
      }
    }
  }
  return 0;
}

// Uses such a copy for one more mapping. Only the same memory shows stores immediately.
long Share(UserAddress address, size_t size, int protection, File& file,
           const FileView::Source& source) {
  const RegionSlice regions = IsolateRegions(address, address + size);
  for (const Region& region : regions) {
    if (region.users == kMostMappings) return -ENOMEM;
    if (source.may_write) region.backing->GrantWriting(*source.inode);
    if ((protection & PROT_WRITE) != 0) RETURN_IF_ERROR(region.backing->AllowWrites());
  }
  for (Region& region : regions) {
    region.AddUser(address, address + size, protection, source.may_write);
    region.files = MakeRef<HeldFile>(file, address, address + size, std::move(region.files));
  }
  return static_cast<long>(address);
}

// The bytes of a range that RLIMIT_DATA counts.
size_t DataBytes(UserAddress begin, UserAddress end) {
  size_t bytes = 0;
  for (const Region& region : RegionsIn(begin, end)) {
    if (region.is_data()) bytes += std::min(end, region.end) - std::max(begin, region.begin);
  }
  return bytes;
}

// A log maps half of all addresses, shrinks that to its data, and maps as much again behind it. So
// the heaps must not grow there meanwhile, and get room in front. Returns 0 for other mappings,
// such as those that only leave room for a small file to grow.
UserAddress ReserveForLog(size_t size, Inode* inode) {
  constexpr size_t kSmallestLog = size_t{1792} << 20;
  constexpr UserAddress kRoomForHeaps = size_t{768} << 20;
  if (size < kSmallestLog || size > host::kMostMemory || inode == nullptr) return 0;
  if (std::cmp_less(inode->Size(), kSmallestLog)) return 0;
  for (UserAddress at = kRoomForHeaps; at <= host::kMostMemory - size;
       at += PageRunAt(at, size).size) {
    if (ReservePagesAt(at, size, Placement::kPreferred)) return at;
  }
  return 0;
}

// Reserves the pages of a new mapping, and sets `address` to them.
long Place(UserAddress& address, size_t size, int flags, Inode* inode) {
  if ((flags & MAP_FIXED_NOREPLACE) != 0) {
    for (size_t done = 0; done < size;) {
      const PageRun run = PageRunAt(address + done, size - done);
      if (run.owner != PageOwner::kNone) return -EEXIST;
      done += run.size;
    }
  }
  if ((flags & (MAP_FIXED | MAP_FIXED_NOREPLACE)) != 0) return ReplaceRegions(address, size);
  if (!MayGrow(size, 0)) return -ENOMEM;
  // Memory does not grow for the sake of a hint, except where a mapping is to be continued.
  address -= address % kPageSize;
  if (address == 0 || !IsUserRange(address - 1, 1) || !ReservePagesAt(address, size)) {
    address = ReserveForLog(size, inode);
    if (address == 0) address = ReservePages(size);
  }
  return address != 0 ? 0 : -ENOMEM;
}

long Fill(Region& region, const FileView::Source& source) {
  if (region.shared) {
    RETURN_IF_ERROR(ShareWithProcesses(region, source));
    if (region.backing) return 0;
  }
  if (source.inode) {
    return FileView::Create(source, PageHandle::At(region.begin), region.size(),
                            (region.protection & PROT_WRITE) != 0, region.backing);
  }
  region.needs_zeroing = region.protection == PROT_NONE;
  if (!region.needs_zeroing) CommitPages(region.begin, region.size(), Contents::kZeros);
  return 0;
}

}  // namespace

SYSTEM_CALL(mmap2, (UserAddress address, size_t length, int protection, int flags, int descriptor,
                    uint32_t first_page)) {
  const Ref<File> file = (flags & MAP_ANONYMOUS) != 0 ? nullptr : GetFile(descriptor);
  if (!file && (flags & MAP_ANONYMOUS) == 0) return -EBADF;
  const int type = flags & MAP_TYPE;
  const bool fixed = (flags & (MAP_FIXED | MAP_FIXED_NOREPLACE)) != 0;
  if (length == 0 || type == 0 || type > (file ? MAP_SHARED_VALIDATE : MAP_PRIVATE) ||
      (fixed && address % kPageSize != 0)) {
    return -EINVAL;
  }
  // There are no huge pages.
  if ((flags & MAP_HUGETLB) != 0) return file ? -EINVAL : -ENOMEM;
  const size_t size = WholePages(length);
  if (size == 0 || (fixed && address + size < address)) return -ENOMEM;
  if (fixed && address < kLowestAddress) return -EPERM;
  if (file && first_page + uint64_t{size / kPageSize} > UINT32_MAX) return -EOVERFLOW;
  if (type == MAP_SHARED_VALIDATE && (flags & ~kKnownFlags) != 0) return -EOPNOTSUPP;

  protection &= PROT_READ | PROT_WRITE | PROT_EXEC;
  Region region{
      .protection = static_cast<uint8_t>(protection), .shared = type != MAP_PRIVATE, .users = 0};
  FileView::Source source{nullptr, int64_t{first_page} * int64_t{kPageSize}, region.shared};
  if (file) RETURN_IF_ERROR(CheckFile(*file, (protection & PROT_WRITE) != 0, source));

  const UserAddress copy =
      source.inode && region.shared ? FindSharedCopy(*file, source, size, protection) : 0;
  if (copy != 0) {
    if (!fixed) return Share(copy, size, protection, *file, source);
    // A ring buffer that maps its pages twice relies on stores showing at both addresses at once.
    const bool stays = copy + size <= address || address + size <= copy;
    if (stays && (protection & PROT_WRITE) != 0) return -EINVAL;
  }
  if (region.is_data() && !MayGrow(0, size - (fixed ? DataBytes(address, address + size) : 0))) {
    return -ENOMEM;
  }
  // At any other address the pages would have to move at each switch between these processes.
  const UserAddress common = address == 0 && region.shared ? AddressInOtherProcesses(source) : 0;
  if (common != 0 && MayGrow(size, 0) && ReservePagesAt(common, size)) {
    address = common;
  } else {
    RETURN_IF_ERROR(Place(address, size, flags, source.inode.get()));
  }
  region.begin = address;
  region.end = address + size;
  region.AddUser(region.begin, region.end, protection, !file || source.may_write);
  if (source.inode) region.files = MakeRef<HeldFile>(*file, region.begin, region.end, nullptr);
  if (const long result = Fill(region, source); result < 0) {
    ReleasePages(address, size);
    return result;
  }
  AddRegion(std::move(region));
  return static_cast<long>(address);
}

}  // namespace kernel
