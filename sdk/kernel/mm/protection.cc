#include "mm/protection.h"

#include <algorithm>

#include "fs/path_file.h"
#include "host/memory.h"
#include "mm/mappings.h"
#include "mm/pages.h"
#include "process/placement.h"
#include "system_call.h"

namespace kernel {
namespace {

// As on x86-64, any right includes reading.
int RightsFor(int protection) {
  return kPageMapped | (protection != PROT_NONE ? kPageReadable : 0) | (protection & PROT_WRITE);
}

int RightsIn(const Region& region, UserAddress page) {
  int rights = RightsFor(region.protection);
  if (region.backing && page >= region.backing->BackedEnd()) rights |= kPageBeyondFile;
  if (region.shared && region.files &&
      static_cast<PathFile&>(*region.files->file).inode().IsSimulated()) {
    rights |= kPageOnDisk;
  }
  return rights;
}

auto FirstRunAfter(Vector<Protection::Run>& runs, UserAddress address) {
  return std::ranges::upper_bound(runs, address, {}, &Protection::Run::end);
}

int RightsAt(UserAddress address) {
  auto& [layout, runs] = CurrentProtection();
  const UserAddress page = address - address % kPageSize;
  if (page < layout.stack_floor) {
    if (page == 0 || address < UserStackPointer()) return 0;
    layout.stack_floor = static_cast<uint32_t>(page);
  }
  if (page >= host::kMostMemory || PageRunAt(page, kPageSize).owner != PageOwner::kProgram) {
    return 0;
  }
  for (const Region& region : RegionsIn(page, page + 1)) {
    // Another thread may be waiting for the host while it destroys the region.
    if (region.users > 0) return RightsIn(region, page);
  }
  const auto run = FirstRunAfter(runs, page);
  return RightsFor(run != runs.end() && run->begin <= page ? run->protection : PROT_WRITE);
}

size_t CountAccessibleBytes(UserAddress address, size_t size, int access) {
  if (CurrentProtection().layout.cache == 0) return size;
  for (size_t done = 0; done < size; done += kPageSize - (address + done) % kPageSize) {
    if ((RightsAt(address + done) & (access | kPageBeyondFile)) == access) continue;
    // When a stack has run into a guard page, the gate prepares the signal handler there.
    return RightsAt(UserStackPointer()) == kPageMapped ? size : done;
  }
  return size;
}

void AssignRun(Vector<Protection::Run>& runs, Protection::Run added) {
  auto next = FirstRunAfter(runs, added.begin);
  if (next != runs.end() && next->begin < added.begin) {
    next = runs.insert(next, {next->begin, added.begin, next->protection}) + 1;
  }
  next = runs.erase(next, FirstRunAfter(runs, added.end));
  if (next != runs.end()) next->begin = std::max(next->begin, added.end);
  if ((added.protection & PROT_WRITE) == 0) runs.insert(next, added);
}

void RecordProtection(UserAddress begin, UserAddress end, int protection) {
  auto& [layout, runs] = CurrentProtection();
  if (layout.cache == 0) return;
  if (begin < end) AssignRun(runs, {begin, end, protection});
  ZeroUser(layout.cache, layout.cache_size);
}

constexpr ProtectionHooks kProtectionHooks = {CountAccessibleBytes, RecordProtection};

}  // namespace

DIRECT_CALL(enforce_protection, (User<ProtectedLayout> from)) {
  ProtectedLayout& layout = CurrentProtection().layout;
  RETURN_IF_ERROR(from.Read(layout));
  protection_hooks = &kProtectionHooks;
  RecordProtection(layout.constants_begin, layout.constants_end, PROT_READ);
  return 0;
}

// No other thread runs meanwhile, so a check and its access are one step.
DIRECT_CALL(page_rights, (UserAddress address)) { return RightsAt(address); }

}  // namespace kernel
