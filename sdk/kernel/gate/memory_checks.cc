// The checks that the rewriter puts before accesses to memory (sdk/rewrite/access_points.h).

#include "gate/memory_checks.h"

#include <algorithm>
#include <csignal>

#include "gate/faults.h"
#include "gate/forward.h"
#include "mm/pages.h"

DECLARE_CALL(enforce_protection);
DECLARE_CALL(page_rights);

// Defined by the linker.
extern "C" char __stack_low[], __stack_high[], __global_base[];

// The rewriter fills these in, because the linker has no symbols for them.
extern "C" [[gnu::weak]] uintptr_t backtab_constants_begin() { return 0; }
extern "C" [[gnu::weak]] uintptr_t backtab_constants_end() { return 0; }

namespace kernel::gate {
namespace {

// These make .rodata and .data begin at a page, so that constants share none with variables.
alignas(kPageSize) [[gnu::used, gnu::retain]] constexpr char kAlignsConstants = 1;
alignas(kPageSize) [[gnu::used, gnu::retain]] constinit char aligns_variables = 1;

enum class Use : bool { kRead, kWrite };

// The pages that are known to allow each use, as in a direct-mapped TLB.
constexpr size_t kCachedPages = 2048;
constinit uintptr_t page_cache[2][kCachedPages] = {};

constinit ProtectedLayout protected_layout = {};

[[gnu::always_inline]] inline uintptr_t& CacheEntry(uintptr_t address, Use use) {
  return page_cache[static_cast<size_t>(use)][address / kPageSize % kCachedPages];
}

// The last address of the page, so that an empty entry matches no page.
constexpr uintptr_t TagOf(uintptr_t address) { return address | (kPageSize - 1); }

// Stores to such a page have to take the slow path, but need not ask the kernel.
constexpr uintptr_t TagOnDisk(uintptr_t address) { return TagOf(address) - 1; }

// False for a range with several pages.
[[gnu::always_inline]] inline bool IsCached(uintptr_t address, size_t size, Use use) {
  return size <= kPageSize && CacheEntry(address, use) == TagOf(address + size - 1);
}

[[gnu::always_inline]] inline bool LooksFreed(uintptr_t address) {
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  return *reinterpret_cast<const uint32_t*>(address & ~uintptr_t{3}) == kFreedWord;
}

void StartProtection() {
  // The compiler assumes that no symbol is at address 0.
  const volatile auto stack_low = reinterpret_cast<uintptr_t>(__stack_low);
  const uintptr_t floor = stack_low == 0 ? reinterpret_cast<uintptr_t>(__stack_high) / 2
                                         : reinterpret_cast<uintptr_t>(__global_base);
  protected_layout = {.cache = reinterpret_cast<uintptr_t>(page_cache),
                      .cache_size = sizeof page_cache,
                      .stack_floor = floor & ~(kPageSize - 1),
                      .constants_begin = WholePages(backtab_constants_begin()),
                      .constants_end = backtab_constants_end() & ~(kPageSize - 1)};
  __kernel_enforce_protection(reinterpret_cast<long>(&protected_layout), 0, 0, 0, 0, 0);
}

// Asks the kernel, and fills the cache.
long LoadRights(uintptr_t address) {
  if (protected_layout.cache == 0) StartProtection();
  long rights = __kernel_page_rights(static_cast<long>(address), 0, 0, 0, 0, 0);
  // The shared kernel is of an earlier release.
  if (rights < 0) rights = kPageMapped | kPageReadable | kPageWritable;
  if ((rights & kPageBeyondFile) != 0) return rights;
  if ((rights & kPageReadable) != 0) CacheEntry(address, Use::kRead) = TagOf(address);
  if ((rights & kPageWritable) != 0) {
    CacheEntry(address, Use::kWrite) =
        (rights & kPageOnDisk) != 0 ? TagOnDisk(address) : TagOf(address);
  }
  return rights;
}

Fault FaultOf(uintptr_t address, Use use, long rights) {
  constexpr uintptr_t kLargestObject = 32 << 10;
  const auto fault = [&](int signal, int code, const char* of_read, const char* of_write) {
    return Fault{signal, code, use == Use::kRead ? of_read : of_write, address};
  };
  if ((rights & (use == Use::kRead ? kPageReadable : kPageWritable)) != 0) {
    return fault(SIGBUS, BUS_ADRERR, "read past the end of a mapped file",
                 "write past the end of a mapped file");
  }
  if ((rights & kPageReadable) != 0) {
    const bool is_constant =
        address >= protected_layout.constants_begin && address < protected_layout.constants_end;
    return {SIGSEGV, SEGV_ACCERR, is_constant ? "write to a constant" : "write to read-only memory",
            address};
  }
  if (rights != 0) {
    return fault(SIGSEGV, SEGV_ACCERR, "read of protected memory", "write to protected memory");
  }
  // container_of leads from null to the last addresses.
  if (address < protected_layout.stack_floor || -address < kLargestObject) {
    return fault(SIGSEGV, SEGV_MAPERR, "read through a null pointer",
                 "write through a null pointer");
  }
  if (address - kFreedWord + kLargestObject < 2 * kLargestObject) {
    return fault(SIGSEGV, SEGV_MAPERR, "read through a pointer from freed memory",
                 "write through a pointer from freed memory");
  }
  return fault(SIGSEGV, SEGV_MAPERR, "read of unmapped memory", "write to unmapped memory");
}

// As on Linux, a fault repeats when its handler returns.
void CheckPage(uintptr_t address, Use use) {
  const uintptr_t& entry = CacheEntry(address, use);
  const auto is_allowed = [&] { return entry == TagOf(address) || entry == TagOnDisk(address); };
  while (!is_allowed()) {
    const long rights = LoadRights(address);
    if (!is_allowed()) backtab_raise_fault(FaultOf(address, use, rights));
  }
  if (entry == TagOnDisk(address)) has_stored_to_disk = true;
}

[[gnu::noinline]] void CheckPages(uintptr_t address, size_t size, Use use) {
  while (size > 0) {
    CheckPage(address, use);
    const size_t step = std::min(size, kPageSize - address % kPageSize);
    address += step;
    size -= step;
  }
}

[[gnu::noinline]] void CheckPagesAndHeap(uintptr_t address, size_t size, Use use) {
  CheckPages(address, size, use);
  if (size > 0 && LooksFreed(address) && backtab_is_freed != nullptr && backtab_is_freed(address)) {
    // No handler runs, because Linux would send no signal.
    EndWithFault({SIGSEGV, 0, use == Use::kRead ? "read after free" : "write after free", address});
  }
}

[[gnu::always_inline]] inline void CheckUse(uintptr_t address, size_t size, Use use) {
  if (!IsCached(address, size, use) || LooksFreed(address)) CheckPagesAndHeap(address, size, use);
}

}  // namespace

extern "C" {

bool backtab_is_readable(uintptr_t address) {
  if (!IsCached(address, 1, Use::kRead)) LoadRights(address);
  return IsCached(address, 1, Use::kRead);
}

[[gnu::used]] void backtab_check_load(uintptr_t address, size_t size) {
  if (!IsCached(address, size, Use::kRead)) CheckPages(address, size, Use::kRead);
}

[[gnu::used]] void backtab_check_read(uintptr_t address, size_t size) {
  CheckUse(address, size, Use::kRead);
}

[[gnu::used]] void backtab_check_write(uintptr_t address, size_t size) {
  CheckUse(address, size, Use::kWrite);
}

// Returns its argument.
[[gnu::used]] uintptr_t backtab_check_callee(uintptr_t pointer) {
  static constexpr Fault kFault = {SIGSEGV, SEGV_MAPERR, "a null function pointer was called", 0};
  if (pointer != 0) return pointer;
  for (;;) backtab_raise_fault(kFault);
}

}  // extern "C"

}  // namespace kernel::gate
