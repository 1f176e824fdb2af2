// A part of allocator.c: lists of freed small blocks, one for each size, in front of dlmalloc.
//
// dlmalloc takes a cached block to be in use, so it can neither join the block's neighbors nor
// return their pages. The cache is therefore emptied when it is full, before a large allocation,
// and when memory runs out. Cached chunks have FLAG4_BIT, which dlmalloc leaves to extensions.

enum { kLargestCachedChunk = 1024, kCacheCapacity = 256 << 10, kLargeRequest = 64 << 10 };

static mchunkptr cached_chunks[kLargestCachedChunk / MALLOC_ALIGNMENT + 1];
static size_t cached_bytes;
// From an overflow to the next allocation, so that freeing a large structure leaves nothing behind.
static bool is_cache_off;

static inline mchunkptr *ListFor(size_t chunk_size) {
  return &cached_chunks[chunk_size / MALLOC_ALIGNMENT];
}

static inline void *TakeFirst(mchunkptr *list) {
  mchunk *const chunk = *list;
  *list = chunk->fd;
  clear_flag4(chunk);
  cached_bytes -= chunksize(chunk);
  return chunk2mem(chunk);
}

static inline void *TakeCached(size_t size) {
  if (size > kLargestCachedChunk - CHUNK_OVERHEAD) return NULL;
  mchunkptr *const list = ListFor(pad_request(size));
  return *list ? TakeFirst(list) : NULL;
}

// Returns whether it held anything.
__attribute__((noinline)) static bool EmptyCache(void) {
  if (cached_bytes == 0) return false;
  for (mchunkptr *list = cached_chunks; list <= ListFor(kLargestCachedChunk); ++list) {
    while (*list) dlfree(TakeFirst(list));
  }
  return true;
}

// Takes the blocks out of use without writing to them, and returns their size.
static size_t AbandonCache(void) {
  const size_t size = cached_bytes;
  __builtin_memset(cached_chunks, 0, sizeof cached_chunks);
  cached_bytes = 0;
  return size;
}

// Evaluates a call of dlmalloc, which returns null if it cannot allocate `size` bytes. No block is
// larger than PTRDIFF_MAX, and dlrealloc would round a size near SIZE_MAX up to 0.
#define BEHIND_CACHE(size, call)                         \
  ({                                                     \
    is_cache_off = false;                                \
    if ((size) >= kLargeRequest) EmptyCache();           \
    void *allocated;                                     \
    do {                                                 \
      allocated = (size) <= PTRDIFF_MAX ? (call) : NULL; \
    } while (!allocated && EmptyCache());                \
    allocated ? allocated : Fail(ENOMEM);                \
  })

// The backtrace shows this name. abort could run a signal handler, which the allocator must not.
__attribute__((noinline)) static void DoubleFreeOrCorruption(void) { ABORT; }

// Apart, so that engines can inline the fast paths.
__attribute__((noinline)) static void *MallocUncached(size_t size) {
  return BEHIND_CACHE(size, dlmalloc(size));
}

static void *CachedMalloc(size_t size) {
  void *const block = TakeCached(size);
  return block ? block : MallocUncached(size);
}

static void CachedFree(void *block) {
  if (!block) return;
  mchunk *const chunk = mem2chunk(block);
  if (flag4inuse(chunk) || !is_inuse(chunk)) DoubleFreeOrCorruption();
  const size_t size = chunksize(chunk);
  if (size > kLargestCachedChunk || is_mmapped(chunk) || is_cache_off) return dlfree(block);
  set_flag4(chunk);
  chunk->fd = *ListFor(size);
  *ListFor(size) = chunk;
  cached_bytes += size;
  if (cached_bytes <= kCacheCapacity) return;
  is_cache_off = true;
  EmptyCache();
}

static void *CachedCalloc(size_t count, size_t size) {
  size_t total;
  if (__builtin_mul_overflow(count, size, &total)) total = SIZE_MAX;
  void *const block = TakeCached(total);
  return block ? memset(block, 0, total) : BEHIND_CACHE(total, AllocateZeros(1, total));
}

static void *CachedRealloc(void *block, size_t size) {
  if (!block) return CachedMalloc(size);
  if (size == 0 && __glibc_behavior) return CachedFree(block), NULL;
  if (flag4inuse(mem2chunk(block))) DoubleFreeOrCorruption();
  const size_t old_size = dlmalloc_usable_size(block);
  void *const larger = size > old_size ? TakeCached(size) : NULL;
  if (!larger) return BEHIND_CACHE(size, dlrealloc(block, size));
  memcpy(larger, block, old_size);
  CachedFree(block);
  return larger;
}

static void *CachedMemalign(size_t alignment, size_t size) {
  if (alignment <= MALLOC_ALIGNMENT) return CachedMalloc(size);
  if (alignment > kLargestAlignment) return Fail(EINVAL);
  return BEHIND_CACHE(size, dlmemalign(alignment, size));
}

static void *CachedAlignedAlloc(size_t alignment, size_t size) {
  return alignment & (alignment - 1) ? Fail(EINVAL) : CachedMemalign(alignment, size);
}

static int CachedPosixMemalign(void **result, size_t alignment, size_t size) {
  if (alignment < sizeof(void *) || (alignment & (alignment - 1))) return EINVAL;
  void *const block = CachedMemalign(alignment, size);
  if (block) *result = block;
  return block ? 0 : ENOMEM;
}

static int Trim(size_t padding) {
  const size_t before = gm->footprint;
  EmptyCache();
  return dlmalloc_trim(padding) || gm->footprint < before;
}
