// AddressSanitizer's shadow memory. Its addresses are reserved at the start, and its pages are
// committed as the program gets memory, because fork copies all that is committed.

#include "asan/asan_mapping.h"
#include "asan/asan_poisoning.h"
#include "lsan/lsan_common.h"
#include "platform.h"

extern "C" {
#include "../../libc/malloc/heap_pages.h"
// Only programs that are linked with -fsimulation have it.
[[gnu::weak]] void backtab_point_at_access(__sanitizer::uptr address, __sanitizer::u32 site);
}

namespace __asan {
namespace {

constexpr uptr kUnitSize = 64 << 10;
constexpr uptr kBytesPerUnit = kUnitSize << ASAN_SHADOW_SCALE;
bool is_committed[kShadowSize / kUnitSize];

// The end of the memory that the program has got before there was a shadow.
uptr early_end;

void Cover(uptr begin, uptr size) {
  if (begin == 0 || IsError(begin) || size == 0) return;
  if (kLowShadowBeg == 0) {
    early_end = Max(early_end, begin + size);
    return;
  }
  if (AddrIsInShadow(begin)) return;
  for (uptr unit = begin / kBytesPerUnit; unit <= (begin + size - 1) / kBytesPerUnit; ++unit) {
    if (is_committed[unit]) continue;
    is_committed[unit] = true;
    CommitHeapPages(reinterpret_cast<void*>(kLowShadowBeg + unit * kUnitSize), kUnitSize);
  }
}

// Pages that were a stack, or that the program has poisoned itself, must be clean for their next
// use. Most are, and reading their shadow takes no memory.
void Forget(uptr begin, uptr size) {
  if (begin % kPageSize != 0 || !IsAccessibleMemoryRange(begin, size)) return;
  for (uptr page = Max(begin, kLowMemBeg); page < begin + size; page += kPageSize) {
    const char* const shadow = reinterpret_cast<char*>(MEM_TO_SHADOW(page));
    if (is_committed[page / kBytesPerUnit] && !mem_is_zero(shadow, MemToShadowSize(kPageSize)))
      FastPoisonShadow(page, kPageSize, 0);
  }
}

}  // namespace

void InitializeShadowMemory() {
  kLowShadowBeg = reinterpret_cast<uptr>(ReserveHeapPages(nullptr, kShadowSize));
  if (kLowShadowBeg == 0) {
    Report("AddressSanitizer needs 512 MiB of address space; raise the limit on memory\n");
    Die();
  }
  Cover(1, Max(kLowShadowBeg, early_end));
  // The null checks of -fsimulation run signal handlers, and allow va_arg without arguments.
  if (backtab_point_at_access == nullptr) FastPoisonShadow(0, kLowMemBeg, kAsanInternalHeapMagic);
}

AFTER(__kernel_heap_map, uptr result, uptr size) { Cover(result, size); }
AFTER(__kernel_heap_commit, uptr, uptr begin, uptr size) { Cover(begin, size); }
AFTER(__kernel_heap_resize, uptr done, uptr begin, uptr, uptr size) { Cover(begin, done * size); }
AFTER(__kernel_mmap2, uptr result, uptr, uptr size) { Cover(result, size); }
AFTER(__kernel_mmap_anonymous, uptr result, uptr, uptr size) { Cover(result, size); }
AFTER(__kernel_mmap_stack, uptr result, uptr, uptr size) { Cover(result, size); }
AFTER(__kernel_mremap, uptr result, uptr, uptr, uptr size) { Cover(result, size); }
AFTER(__kernel_shmat, uptr result) { Cover(result, emscripten_get_heap_size() - result); }
BEFORE(__kernel_mremap, uptr begin, uptr size) { Forget(begin, size); }
BEFORE(__kernel_munmap, uptr begin, uptr size) { Forget(begin, size); }

void InstallAtExitCheckLeaks() {
  if (common_flags()->detect_leaks && common_flags()->leak_check_at_exit)
    Atexit(__lsan::DoLeakCheck);
}

// These are for shared libraries, parallel threads and virtual memory.
void AsanCheckDynamicRTPrereqs() {}
void AsanCheckIncompatibleRT() {}
void InitializeAsanInterceptors() {}
void InitializePlatformExceptionHandlers() {}
void InstallAtForkHandler() {}
void FlushUnneededASanShadowMemory(uptr /*begin*/, uptr /*size*/) {}

}  // namespace __asan
