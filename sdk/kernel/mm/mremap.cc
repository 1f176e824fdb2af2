// mremap. Pages cannot move, so a mapping that cannot grow in place is copied.

#include <sys/mman.h>

#include <algorithm>

#include "mm/heap_pages.h"
#include "mm/mappings.h"
#include "mm/pages.h"
#include "system_call.h"

namespace kernel {
namespace {

// Linux's MREMAP_DONTUNMAP.
constexpr int kKeepOld = 4;

// Makes the reserved pages at `to` a mapping like `model`, beginning with what corresponds to
// `from`. `leaving` is as for Backing::MapAgain.
long Prepare(const Region& model, UserAddress from, size_t leaving, UserAddress to, size_t size,
             Region& region) {
  region = {.begin = to, .end = to + size, .protection = model.protection, .shared = model.shared};
  if (model.files) region.files = MakeRef<HeldFile>(*model.files->file, to, to + size, nullptr);
  SetForkAdvice(to, size, ForkAdviceAt(std::min(from, model.end - kPageSize)), true);
  if (!model.backing) {
    CommitPages(to, size, Contents::kZeros);
    return 0;
  }
  const long result = model.backing->MapAgain(from, leaving, to, size, region.backing);
  if (result < 0) ReleasePages(to, size);
  return result;
}

// Copies what the new mapping does not get from a file.
void CopyContents(UserAddress from, UserAddress to, size_t size) {
  for (const Region& region : RegionsIn(from, from + size)) {
    if (region.needs_zeroing || (region.backing && region.shared)) continue;
    const UserAddress begin = std::max(from, region.begin);
    const UserAddress end =
        std::min(from + size, region.backing ? region.backing->BackedEnd() : region.end);
    if (begin < end) CopyPages(to + (begin - from), begin, end - begin);
  }
}

long Move(UserAddress from, size_t old_size, UserAddress to, size_t new_size, bool keep_old) {
  Region region;
  const RegionSlice at_start = RegionsIn(from, from + 1);
  const Region& model = at_start.front();
  // Pages that two mappings use stay where they are.
  const size_t leaving = keep_old || model.users > 1 ? 0 : old_size;
  RETURN_IF_ERROR(Prepare(model, from, leaving, to, new_size, region));
  region.write_access = model.write_access.Remapped(from, from + old_size, to, new_size);
  CopyContents(from, to, std::min(old_size, new_size));
  AddRegion(std::move(region));
  if (keep_old) {
    for (const Region& old : RegionsIn(from, from + old_size)) {
      const UserAddress begin = std::max(from, old.begin);
      if (!old.needs_zeroing) ZeroPages(begin, std::min(from + old_size, old.end) - begin);
    }
  } else if (const long result = Unmap(from, old_size); result < 0) {
    Unmap(to, new_size);
    return result;
  }
  return static_cast<long>(to);
}

}  // namespace

SYSTEM_CALL(mremap, (UserAddress address, size_t old_size, size_t new_size, int flags,
                     UserAddress target)) {
  const bool may_move = (flags & MREMAP_MAYMOVE) != 0;
  const bool fixed = (flags & MREMAP_FIXED) != 0;
  const bool keep_old = (flags & kKeepOld) != 0;
  old_size = WholePages(old_size);
  new_size = WholePages(new_size);
  if ((flags & ~(MREMAP_MAYMOVE | MREMAP_FIXED | kKeepOld)) != 0 || address % kPageSize != 0 ||
      new_size == 0 || ((fixed || keep_old) && !may_move) || (keep_old && old_size != new_size)) {
    return -EINVAL;
  }
  if (RegionsIn(address, address + 1).empty()) return -EFAULT;
  if (!fixed && !keep_old && new_size <= old_size) {
    if (new_size < old_size) RETURN_IF_ERROR(Unmap(address + new_size, old_size - new_size));
    return static_cast<long>(address);
  }

  // A size of 0 asks for the same pages at a second address.
  if (old_size == 0) return -EINVAL;
  const UserAddress end = address + old_size;
  if (end < address || !IsOneMapping(address, end)) return -EFAULT;
  const RegionSlice at_end = RegionsIn(end - 1, end);
  const Region& last = at_end.front();
  if (keep_old && (last.shared || last.backing)) return -EINVAL;
  const size_t more = keep_old ? new_size : new_size - std::min(old_size, new_size);
  if (!MayGrow(more, last.is_data() ? more : 0)) return -ENOMEM;

  if (fixed) {
    if (target % kPageSize != 0 || (target < end && address < target + new_size)) return -EINVAL;
    RETURN_IF_ERROR(ReplaceRegions(target, new_size));
    return Move(address, old_size, target, new_size, keep_old);
  }
  if (!keep_old &&
      ReservePagesAt(end, more, may_move ? Placement::kPreferred : Placement::kRequired)) {
    Region region;
    RETURN_IF_ERROR(Prepare(last, end, 0, end, more, region));
    region.write_access = last.write_access.Remapped(address, end, address, new_size);
    for (Region& old : RegionsIn(address, end)) old.write_access.Extend(address, end, new_size);
    AddRegion(std::move(region));
    return static_cast<long>(address);
  }
  target = may_move ? ReservePages(new_size) : 0;
  return target != 0 ? Move(address, old_size, target, new_size, keep_old) : -ENOMEM;
}

}  // namespace kernel
