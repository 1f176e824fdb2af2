// The calls on ranges of addresses: munmap, mprotect, madvise, msync, mincore and locking.

#include <sys/mman.h>

#include <algorithm>

#include "mm/heap_pages.h"
#include "mm/mappings.h"
#include "mm/page_handle.h"
#include "mm/pages.h"
#include "mm/protection.h"
#include "mm/sparse.h"
#include "process/limits.h"
#include "system_call.h"

namespace kernel {
namespace {

// Linux's values, which not every C library defines.
constexpr int kProtectSemaphore = 8;
constexpr int kPopulateRead = 22;
constexpr int kPopulateWrite = 23;
constexpr int kDontNeedLocked = 24;

// Rounds the size up to whole pages. Returns -EINVAL for an unaligned address, and -ENOMEM unless
// the whole range is mapped.
long CheckRange(UserAddress address, size_t& size) {
  if (address % kPageSize != 0) return -EINVAL;
  if (size == 0) return 0;
  size = WholePages(size);
  return size != 0 && IsMapped(address, size) ? 0 : -ENOMEM;
}

void Zero(UserAddress begin, UserAddress end) {
  if (begin < end) ZeroPages(begin, end - begin);
}

// The range is that of the whole call.
long Protect(Region& region, int protection, UserAddress begin, UserAddress end) {
  const bool writable = (protection & PROT_WRITE) != 0;
  if (writable) {
    if (!region.write_access.MayBecomeWritable(begin, end)) return -EACCES;
    if (!region.shared && !region.is_data() && !MayGrow(0, region.size())) return -ENOMEM;
    if (region.backing) RETURN_IF_ERROR(region.backing->AllowWrites());
  }
  if (protection != PROT_NONE && std::exchange(region.needs_zeroing, false)) {
    CommitPages(region.begin, region.size(), Contents::kZeros);
  }
  region.protection = static_cast<uint8_t>(protection | (region.users > 1 ? region.protection : 0));
  return 0;
}

// MADV_DONTNEED. Memory between the regions is malloc's, and so private and anonymous.
long Discard(UserAddress begin, UserAddress end) {
  UserAddress done = begin;
  for (const Region& region : RegionsIn(begin, end)) {
    Zero(done, region.begin);
    const UserAddress from = std::max(begin, region.begin);
    done = std::min(end, region.end);
    if (region.shared || region.needs_zeroing) continue;
    if (region.backing) {
      RETURN_IF_ERROR(region.backing->Reload(from, done));
    } else {
      Zero(from, done);
    }
  }
  Zero(done, end);
  return 0;
}

// MADV_REMOVE, which zeroes shared memory and the file behind it.
long Remove(UserAddress begin, UserAddress end) {
  const RegionSlice regions = RegionsIn(begin, end);
  if (regions.empty()) return -EINVAL;
  for (const Region& region : regions) {
    if (!region.shared) return region.backing ? -EACCES : -EINVAL;
    if (region.write_access.IsReadOnly(begin, end)) return -EACCES;
    if (region.backing) RETURN_IF_ERROR(region.backing->AllowWrites());
    if (region.needs_zeroing) continue;
    Zero(std::max(begin, region.begin),
         std::min(end, region.backing ? region.backing->BackedEnd() : region.end));
  }
  return FlushRegions(begin, end);
}

bool IsPrivateAndAnonymous(UserAddress begin, UserAddress end) {
  const RegionSlice regions = RegionsIn(begin, end);
  return std::none_of(regions.begin(), regions.end(),
                      [](const Region& region) { return region.shared || region.backing; });
}

// The host does not tell which pages are resident. Anonymous ones that are zero need not be.
bool IsResident(UserAddress page) {
  for (const Region& region : RegionsIn(page, page + kPageSize)) {
    if (region.backing) return page < region.backing->BackedEnd();
    if (region.needs_zeroing) return false;
  }
  return !IsZero(PageHandle::At(page).Peek(0, kPageSize));
}

// Memory is never paged out by this kernel, so locking only checks its arguments.
long CheckLockLimit(size_t size) {
  const uint64_t limit = SoftLimit(RLIMIT_MEMLOCK);
  if (limit == 0) return -EPERM;
  return size <= limit ? 0 : -ENOMEM;
}

long CheckUnalignedRange(UserAddress address, size_t size) {
  if (address + size < address) return -EINVAL;
  size += address % kPageSize;
  return CheckRange(address - address % kPageSize, size);
}

long LockRange(UserAddress address, size_t size) {
  RETURN_IF_ERROR(CheckLockLimit(size));
  return CheckUnalignedRange(address, size);
}

}  // namespace

SYSTEM_CALL(munmap, (UserAddress address, size_t size)) { return Unmap(address, size); }

SYSTEM_CALL(mprotect, (UserAddress address, size_t size, int protection)) {
  constexpr int kAccess = PROT_READ | PROT_WRITE | PROT_EXEC;
  constexpr int kGrows = PROT_GROWSDOWN | PROT_GROWSUP;
  if ((protection & kGrows) == kGrows || address % kPageSize != 0) return -EINVAL;
  if (size == 0) return 0;
  const UserAddress end = address + WholePages(size);
  if (end <= address) return -ENOMEM;
  if ((protection & ~(kAccess | kProtectSemaphore | kGrows)) != 0) return -EINVAL;
  const PageRun run = PageRunAt(address, end - address);
  if (address == 0 || run.owner != PageOwner::kProgram) return -ENOMEM;
  // No mapping grows by itself.
  if ((protection & kGrows) != 0) return -EINVAL;
  // As on Linux, the pages before an error are changed.
  const UserAddress mapped_end = address + run.size;
  long result = 0;
  for (Region& region : IsolateRegions(address, mapped_end)) {
    if (result == 0) result = Protect(region, protection & kAccess, address, end);
  }
  MergeRegions(address, mapped_end);
  NoteProtection(address, mapped_end, protection & kAccess);
  return result == 0 && mapped_end < end ? -ENOMEM : result;
}

SYSTEM_CALL(madvise, (UserAddress address, size_t size, int advice)) {
  const bool is_known = (advice >= MADV_NORMAL && advice <= MADV_DONTNEED) ||
                        (advice >= MADV_FREE && advice <= kDontNeedLocked);
  if (!is_known || address + size < address) return -EINVAL;
  RETURN_IF_ERROR(CheckRange(address, size));
  if (size == 0) return 0;
  const UserAddress end = address + size;
  switch (advice) {
    case MADV_DONTNEED:
    case kDontNeedLocked:
      return Discard(address, end);
    case MADV_REMOVE:
      return Remove(address, end);
    case MADV_FREE:
      return IsPrivateAndAnonymous(address, end) ? 0 : -EINVAL;
    case MADV_WIPEONFORK:
      if (!IsPrivateAndAnonymous(address, end)) return -EINVAL;
      [[fallthrough]];
    case MADV_KEEPONFORK:
      SetForkAdvice(address, size, kWipeOnFork, advice == MADV_WIPEONFORK);
      return 0;
    case MADV_DONTFORK:
    case MADV_DOFORK:
      SetForkAdvice(address, size, kOmitOnFork, advice == MADV_DONTFORK);
      return 0;
    case kPopulateRead:
    case kPopulateWrite:
      for (const Region& region : RegionsIn(address, end)) {
        const int needed = advice == kPopulateRead ? PROT_READ : PROT_WRITE;
        if ((region.protection & needed) == 0) return -EINVAL;
      }
      return 0;
    default:
      return 0;
  }
}

SYSTEM_CALL(msync, (UserAddress address, size_t size, int flags)) {
  const bool syncs = (flags & MS_SYNC) != 0;
  if ((flags & ~(MS_ASYNC | MS_INVALIDATE | MS_SYNC)) != 0 || (syncs && (flags & MS_ASYNC) != 0)) {
    return -EINVAL;
  }
  RETURN_IF_ERROR(CheckRange(address, size));
  const UserAddress end = address + size;
  if (size > 0) RETURN_IF_ERROR(FlushRegions(address, end));
  // The table may change during each Sync.
  while (syncs && address < end) {
    const RegionSlice regions = RegionsIn(address, end);
    if (regions.empty()) break;
    const Region& region = regions.front();
    const UserAddress begin = std::max(address, region.begin);
    address = IsOneMapping(region.begin, end) ? end : region.end;
    if (region.shared && region.backing) RETURN_IF_ERROR(region.backing->Sync(begin, address));
  }
  return 0;
}

SYSTEM_CALL(mincore, (UserAddress address, size_t size, User<uint8_t> result)) {
  RETURN_IF_ERROR(CheckRange(address, size));
  for (size_t page = 0; page < size / kPageSize; ++page) {
    RETURN_IF_ERROR((result + page).Write(IsResident(address + page * kPageSize) ? 1 : 0));
  }
  return 0;
}

SYSTEM_CALL(mlock, (UserAddress address, size_t size)) { return LockRange(address, size); }

SYSTEM_CALL(mlock2, (UserAddress address, size_t size, int flags)) {
  return (flags & ~MLOCK_ONFAULT) != 0 ? -EINVAL : LockRange(address, size);
}

SYSTEM_CALL(munlock, (UserAddress address, size_t size)) {
  return CheckUnalignedRange(address, size);
}

SYSTEM_CALL(mlockall, (int flags)) {
  if ((flags & (MCL_CURRENT | MCL_FUTURE)) == 0 ||
      (flags & ~(MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT)) != 0) {
    return -EINVAL;
  }
  return CheckLockLimit((flags & MCL_CURRENT) != 0 ? ReservedBytes() : 0);
}

SYSTEM_CALL(munlockall, ()) { return 0; }

}  // namespace kernel
