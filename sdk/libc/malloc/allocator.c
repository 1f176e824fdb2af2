// malloc and its relatives: dlmalloc on the kernel's pages.
//
// There is no lock. Threads switch and signal handlers run only in system calls and at preemption
// points. This file makes no system call and no atomic access, and the driver puts no preemption
// points into the C library's loops.
#define _GNU_SOURCE
#include <errno.h>
#include <malloc.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "../behavior/behavior.h"
#include "heap_pages.h"

static void *MapSegment(size_t size);
static void *MapBlock(size_t size);
static void *Resize(void *address, size_t old_size, size_t new_size);
static int Unmap(void *address, size_t size);

#define USE_DL_PREFIX
#define DLMALLOC_EXPORT static
#define MALLOC_ALIGNMENT ((size_t)16)
#define malloc_getpagesize ((size_t)4096)
#define HAVE_MORECORE 0
#define HAVE_MREMAP 1
#define MMAP(size) MapSegment(size)
#define DIRECT_MMAP(size) MapBlock(size)
#define MUNMAP(address, size) Unmap(address, size)
#define MREMAP(address, old_size, new_size, may_move) Resize(address, old_size, new_size)
#define INSECURE 1
#define ABORT __builtin_trap()
#define LACKS_TIME_H
#define STRUCT_MALLINFO_DECLARED 1
#define NO_MALLOC_STATS 1
#include "dlmalloc.c"  // NOLINT(bugprone-suspicious-include)

// Whether calloc is allocating. dlmalloc expects the blocks that it maps for calloc to be zero.
static int wants_zeros;

// Differences of pointers into a larger block would overflow.
static void *Map(size_t size, int zeroed) {
  void *const pages = size <= PTRDIFF_MAX ? MapHeapPages(size, zeroed) : NULL;
  return pages ? pages : MFAIL;
}

static void *MapSegment(size_t size) {
  // dlmalloc keeps its segments in a list, so they grow with the heap.
  const size_t largest_step = 16 << 20;
  if (mparams.granularity < largest_step && mparams.granularity < gm->footprint / 16) {
    mparams.granularity *= 2;
  }
  return Map(size, 0);
}

static void *MapBlock(size_t size) { return Map(size, wants_zeros); }

static void *Resize(void *address, size_t old_size, size_t new_size) {
  if (new_size > PTRDIFF_MAX) return MFAIL;
  return ResizeHeapPages(address, old_size, new_size) ? address : MFAIL;
}

static int Unmap(void *address, size_t size) {
  // A size that has been freed is likely to be allocated again, which is faster within the heap.
  const size_t largest_threshold = 4 << 20;
  if (size > mparams.mmap_threshold && size <= largest_threshold) {
    mparams.mmap_threshold = size;
    mparams.trim_threshold = 2 * largest_threshold;
  }
  UnmapHeapPages(address, size);
  return 0;
}

static void *AllocateZeros(size_t count, size_t size) {
  wants_zeros = 1;
  void *const block = dlcalloc(count, size);
  wants_zeros = 0;
  return block;
}

// dlmalloc does not set errno if a size overflows when it is rounded up.
static void *Fail(int error) {
  errno = error;
  return NULL;
}

// memalign rounds other alignments up to a power of two.
static const size_t kLargestAlignment = SIZE_MAX / 2 + 1;

#include "cache.inc"

// Takes a free chunk out of use if `budget` allows that, and returns whether it did.
static int Abandon(size_t chunk_size, size_t *budget) {
  // Each one changes a header, which a switch then has to copy.
  const size_t least_charge = 16 << 10;
  const size_t charge = chunk_size > least_charge ? chunk_size : least_charge;
  if (chunk_size < MIN_LARGE_SIZE || charge > *budget) return 0;
  *budget -= charge;
  return dlmalloc(chunk_size - CHUNK_OVERHEAD) != NULL;
}

// For a child that shares its addresses with other processes (docs/internals/process-reference.md).
// It then allocates from new pages, which a switch never copies.
hidden void __malloc_abandon_free_chunks(void) {
  size_t budget = (4 << 20) - AbandonCache();
  for (bindex_t bin = NTREEBINS; bin-- > 0;) {
    while (*treebin_at(gm, bin) && Abandon(chunksize(*treebin_at(gm, bin)), &budget)) continue;
  }
  Abandon(gm->dvsize, &budget);
  // The top chunk never becomes empty.
  if (gm->topsize > MIN_LARGE_SIZE) Abandon(gm->topsize - MIN_LARGE_SIZE, &budget);
}

// dlmalloc counts separately mapped blocks as in use, too, and glibc does not.
static struct mallinfo Usage(void) {
  EmptyCache();
  struct mallinfo usage = dlmallinfo();
  usage.uordblks = (int)((size_t)usage.uordblks - (size_t)usage.hblkhd);
  usage.usmblks = 0;
  return usage;
}

// The fields of both structures have 32 bits.
static struct mallinfo2 UnsignedUsage(void) {
  return __builtin_bit_cast(struct mallinfo2, Usage());
}

// A program may define the public functions itself. musl uses the others for memory that it never
// hands to the program.
weak_alias(CachedMalloc, malloc);
weak_alias(CachedFree, free);
weak_alias(CachedCalloc, calloc);
weak_alias(CachedRealloc, realloc);
weak_alias(CachedAlignedAlloc, aligned_alloc);
weak_alias(CachedMemalign, memalign);
weak_alias(CachedPosixMemalign, posix_memalign);
weak_alias(dlmalloc_usable_size, malloc_usable_size);
weak_alias(Usage, mallinfo);
weak_alias(UnsignedUsage, mallinfo2);
weak_alias(Trim, malloc_trim);
weak_alias(CachedMalloc, __libc_malloc);
weak_alias(CachedFree, __libc_free);
weak_alias(CachedCalloc, __libc_calloc);
weak_alias(CachedRealloc, __libc_realloc);
