#include "mm/mappings.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>

#include "mm/heap_pages.h"
#include "mm/pages.h"
#include "system_call.h"

namespace kernel {
namespace {

using RegionIterator = ChunkedArray<Region>::Iterator;

// The first region that ends after the address.
RegionIterator FirstAfter(UserAddress address) {
  return RegionTable().PartitionPoint([&](const Region& region) { return region.end <= address; });
}

void SplitAt(UserAddress address) {
  const RegionIterator lower = FirstAfter(address);
  if (lower == RegionTable().end() || lower->begin >= address) return;
  Region upper = *lower;
  upper.begin = lower->end = address;
  if (lower->backing) upper.backing = lower->backing->Split(address);
  RegionTable().Insert(std::next(lower), std::move(upper));
}

// Removes those of the regions in the range that have no users.
void RemoveUnused(UserAddress begin, UserAddress end) {
  ChunkedArray<Region>& regions = RegionTable();
  for (auto region = FirstAfter(begin); region != regions.end() && region->begin < end;) {
    region = region->users == 0 ? regions.Erase(region) : std::next(region);
  }
}

bool Continues(const Region& lower, const Region& upper) {
  if (lower.end != upper.begin || lower.shared != upper.shared) return false;
  if (lower.backing && upper.backing) return lower.backing->IsContinuedBy(*upper.backing);
  return !lower.backing && !upper.backing && lower.protection == upper.protection;
}

size_t NonDataBytes() {
  size_t bytes = 0;
  for (const Region& region : Regions()) bytes += region.is_data() ? 0 : region.size();
  return bytes;
}

template <typename Visit>
void ForEachPageRun(UserAddress address, size_t size, Visit visit) {
  for (size_t done = 0; done < size;) {
    const PageRun run = PageRunAt(address + done, size - done);
    visit(address + done, run);
    done += run.size;
  }
}

size_t CountBytes(UserAddress address, size_t size, PageOwner owner) {
  size_t bytes = 0;
  ForEachPageRun(address, size,
                 [&](UserAddress, PageRun run) { bytes += run.owner == owner ? run.size : 0; });
  return bytes;
}

// The chain without the mapping that munmap of the range ends. Other regions may have the same
// chain, so the links before that one are copied.
Ref<HeldFile> WithoutUnmapped(const HeldFile& newest, UserAddress begin, UserAddress end) {
  const HeldFile* ended = &newest;
  while (ended != nullptr && (ended->begin != begin || ended->end != end))
    ended = ended->older.get();
  if (ended == nullptr) return newest.older;
  Ref<HeldFile> chain;
  Ref<HeldFile>* link = &chain;
  for (const HeldFile* kept = &newest; kept != ended; kept = kept->older.get()) {
    *link = MakeRef<HeldFile>(*kept->file, kept->begin, kept->end, nullptr);
    link = &(*link)->older;
  }
  *link = ended->older;
  return chain;
}

}  // namespace

void Region::AddUser(UserAddress from, UserAddress to, int wanted_protection, bool may_write) {
  ++users;
  protection |= static_cast<uint8_t>(wanted_protection);
  if (shared) write_access.AddMapping(from, to, may_write);
}

RegionSlice Regions() { return {RegionTable().begin(), RegionTable().end()}; }

RegionSlice RegionsIn(UserAddress begin, UserAddress end) {
  const RegionIterator first = FirstAfter(begin);
  RegionIterator last = first;
  while (last != RegionTable().end() && last->begin < end) ++last;
  return {first, last};
}

RegionSlice IsolateRegions(UserAddress begin, UserAddress end) {
  SplitAt(begin);
  SplitAt(end);
  return RegionsIn(begin, end);
}

void MergeRegions(UserAddress begin, UserAddress end) {
  Region* lower = nullptr;
  for (Region& region : RegionsIn(begin - 1, end + 1)) {
    if (lower != nullptr && !region.backing && Continues(*lower, region) &&
        lower->needs_zeroing == region.needs_zeroing &&
        lower->write_access.IsReadOnly(begin, end) == region.write_access.IsReadOnly(begin, end)) {
      region.begin = lower->begin;
      lower->users = 0;
    }
    lower = &region;
  }
  RemoveUnused(begin - 1, end + 1);
}

void AddRegion(Region region) {
  non_data_bytes = NonDataBytes;
  const UserAddress begin = region.begin;
  const UserAddress end = region.end;
  RegionTable().Insert(FirstAfter(begin), std::move(region));
  MergeRegions(begin, end);
}

bool IsOneMapping(UserAddress begin, UserAddress end) {
  const RegionSlice found = RegionsIn(begin, end);
  if (found.empty() || found.front().begin > begin || found.back().end < end) return false;
  return std::ranges::adjacent_find(found, std::not_fn(Continues)) == found.end();
}

bool IsMapped(UserAddress address, size_t size) {
  return address != 0 && address + size >= address &&
         CountBytes(address, size, PageOwner::kProgram) == size;
}

long FlushRegions(UserAddress begin, UserAddress end) {
  for (const Region& region : RegionsIn(begin, end)) {
    if (!region.backing) continue;
    RETURN_IF_ERROR(
        region.backing->Flush(std::max(begin, region.begin), std::min(end, region.end)));
  }
  return 0;
}

long ReplaceRegions(UserAddress address, size_t size) {
  const UserAddress end = address + size;
  if (end < address) return -ENOMEM;
  RETURN_IF_ERROR(FlushRegions(address, end));
  const RegionSlice replaced = IsolateRegions(address, end);
  const size_t free_bytes = CountBytes(address, size, PageOwner::kNone);
  size_t available = free_bytes;
  for (const Region& region : replaced) available += region.users == 1 ? region.size() : 0;
  if (available != size || !MayGrow(free_bytes, 0)) return -ENOMEM;

  // Once memory reaches to the last page, nothing else can fail.
  if (const UserAddress last = end - kPageSize; !IsMapped(last, kPageSize)) {
    if (!ReservePagesAt(last, kPageSize)) return -ENOMEM;
  }
  for (Region& region : replaced) {
    region.users = 0;
    ReleasePages(region.begin, region.size());
  }
  ForEachPageRun(address, size, [](UserAddress at, PageRun run) {
    if (run.owner == PageOwner::kNone) ReservePagesAt(at, run.size);
  });
  RemoveUnused(address, end);
  return 0;
}

long Unmap(UserAddress address, size_t size) {
  const UserAddress end = address + WholePages(size);
  if (address % kPageSize != 0 || end <= address) return -EINVAL;
  RETURN_IF_ERROR(FlushRegions(address, end));
  for (Region& region : IsolateRegions(address, end)) {
    if (--region.users > 0) {
      region.write_access.RemoveMapping(address, end);
      if (region.files) region.files = WithoutUnmapped(*region.files, address, end);
      continue;
    }
    ReleasePages(region.begin, region.size());
    KeepForMappings(region.begin, region.size());
  }
  RemoveUnused(address, end);
  return 0;
}

}  // namespace kernel
