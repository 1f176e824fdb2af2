// The allocator of programs that are linked with -fsimulation: the C library's, with checks.
//
// A block in use ends with a seal that depends on its address. A freed block is filled with
// kFreedWord and waits in a quarantine, so that the checks of accesses notice its use
// (sdk/kernel/gate/memory_checks.h). Blocks with pages of their own are unmapped instead.
#define _GNU_SOURCE
#include <features.h>

#include "../kernel/gate/memory_checks.h"

// glibc's value.
#define DEFAULT_MMAP_THRESHOLD ((size_t)128 << 10)

#pragma push_macro("weak_alias")
#undef weak_alias
#define weak_alias(function, name) \
  __attribute__((unused)) static void *const unused_##name = (function)
#include "../libc/malloc/allocator.c"  // NOLINT(bugprone-suspicious-include)
#pragma pop_macro("weak_alias")

enum { kMostBlocks = 1024, kMostBytes = 1 << 20, kMostFilled = 4096 };

// A ring.
static struct Freed {
  uint32_t *words;
  size_t size;
} quarantine[kMostBlocks];
static size_t oldest, freed_blocks, freed_bytes;

static size_t FilledSize(struct Freed block) {
  return block.size < kMostFilled ? block.size : kMostFilled;
}

static void ReleaseOldest(void) {
  const struct Freed block = quarantine[oldest];
  oldest = (oldest + 1) % kMostBlocks;
  --freed_blocks;
  freed_bytes -= block.size;
  // kFreedWord would slow the next owner down, and zeros would hide a missing initialization.
  __builtin_memset(block.words, 0xa5, FilledSize(block));
  dlfree(block.words);
}

// Returns whether there was anything to release.
static bool ReleaseAll(void) {
  const bool has_blocks = freed_blocks > 0;
  while (freed_blocks > 0) ReleaseOldest();
  return has_blocks;
}

static void Quarantine(struct Freed block) {
  while (freed_blocks == kMostBlocks || freed_bytes > kMostBytes) ReleaseOldest();
  for (size_t i = 0; i < FilledSize(block) / sizeof kFreedWord; ++i) block.words[i] = kFreedWord;
  quarantine[(oldest + freed_blocks++) % kMostBlocks] = block;
  freed_bytes += block.size;
}

bool backtab_is_freed(uintptr_t address) {
  for (size_t i = 0; i < freed_blocks; ++i) {
    const struct Freed block = quarantine[(oldest + i) % kMostBlocks];
    if (address - (uintptr_t)block.words < block.size) return true;
  }
  return false;
}

static size_t UsableSize(void *block) {
  return block ? dlmalloc_usable_size(block) - sizeof(uintptr_t) : 0;
}

static uintptr_t *PlaceOfSeal(void *block) {
  return (uintptr_t *)((char *)block + UsableSize(block));
}

static uintptr_t SealOf(const void *block) { return (uintptr_t)block ^ 0x9e3779b9; }

static size_t SizeWithSeal(size_t size) {
  return size > PTRDIFF_MAX ? SIZE_MAX : size + sizeof(uintptr_t);
}

// Ends the process unless the block is in use.
static void BreakSeal(void *block, const char *if_freed, const char *if_invalid) {
  const uintptr_t address = (uintptr_t)block;
  // glibc also reads a header first, which may fault.
  backtab_check_load(address - sizeof(size_t), sizeof(size_t));
  uintptr_t *const seal = PlaceOfSeal(block);
  if (address % MALLOC_ALIGNMENT != 0 || !backtab_is_readable((uintptr_t)seal) ||
      *seal != SealOf(block)) {
    backtab_heap_error(backtab_is_freed(address) ? if_freed : if_invalid, address);
  }
  *seal = 0;
}

static void *AllocateSealed(void *(*allocate)(size_t, size_t), size_t first, size_t size) {
  // dlmalloc would give its very first block no pages of its own.
  if (!is_initialized(gm)) dlfree(dlmalloc(1));
  void *block = allocate(first, SizeWithSeal(size));
  if (!block && ReleaseAll()) block = allocate(first, SizeWithSeal(size));
  if (!block) return Fail(ENOMEM);
  *PlaceOfSeal(block) = SealOf(block);
  return block;
}

static void *Allocate(size_t size) { return AllocateSealed(dlmemalign, 1, size); }

static void *AllocateArray(size_t count, size_t size) {
  size_t total;
  if (__builtin_mul_overflow(count, size, &total)) total = SIZE_MAX;
  return AllocateSealed(AllocateZeros, 1, total);
}

weak void *aligned_alloc(size_t alignment, size_t size) {
  return alignment & (alignment - 1) ? Fail(EINVAL) : AllocateSealed(dlmemalign, alignment, size);
}

weak void *memalign(size_t alignment, size_t size) {
  return alignment > kLargestAlignment ? Fail(EINVAL) : AllocateSealed(dlmemalign, alignment, size);
}

weak int posix_memalign(void **result, size_t alignment, size_t size) {
  if (alignment < sizeof(void *) || (alignment & (alignment - 1))) return EINVAL;
  void *const block = AllocateSealed(dlmemalign, alignment, size);
  if (block) *result = block;
  return block ? 0 : ENOMEM;
}

static void Retire(void *block) {
  if (is_mmapped(mem2chunk(block))) return dlfree(block);
  Quarantine((struct Freed){block, UsableSize(block)});
}

static void Free(void *block) {
  if (!block) return;
  BreakSeal(block, "double free", "free of an invalid pointer or an overflowed block");
  Retire(block);
}

static void *Reallocate(void *block, size_t size) {
  if (!block) return Allocate(size);
  if (size == 0 && __glibc_behavior) return Free(block), NULL;
  BreakSeal(block, "realloc after free", "realloc of an invalid pointer or an overflowed block");
  const size_t old_size = UsableSize(block);
  // A small block always moves when it grows, which exposes the pointers that were left behind.
  const bool may_stay = size <= old_size || size > kMostFilled;
  const bool stays = may_stay && dlrealloc_in_place(block, SizeWithSeal(size));
  void *const result = stays ? block : Allocate(size);
  if (stays || !result) {
    *PlaceOfSeal(block) = SealOf(block);
  } else {
    __builtin_memcpy(result, block, size < old_size ? size : old_size);
    Retire(block);
  }
  return result;
}

weak struct mallinfo mallinfo(void) {
  ReleaseAll();
  return Usage();
}

weak struct mallinfo2 mallinfo2(void) {
  ReleaseAll();
  return UnsignedUsage();
}

weak int malloc_trim(size_t padding) {
  ReleaseAll();
  return dlmalloc_trim(padding);
}

weak_alias(Allocate, malloc);
weak_alias(Free, free);
weak_alias(AllocateArray, calloc);
weak_alias(Reallocate, realloc);
weak_alias(UsableSize, malloc_usable_size);
weak_alias(Allocate, __libc_malloc);
weak_alias(Free, __libc_free);
weak_alias(AllocateArray, __libc_calloc);
weak_alias(Reallocate, __libc_realloc);
