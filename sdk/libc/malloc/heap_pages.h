// The kernel's pages for malloc and sbrk; sdk/kernel/mm/heap_pages.cc describes the calls.
#ifndef BACKTAB_LIBC_MALLOC_HEAP_PAGES_H_
#define BACKTAB_LIBC_MALLOC_HEAP_PAGES_H_

#include <stddef.h>

long __kernel_heap_map(long, long, long, long, long, long);
long __kernel_heap_unmap(long, long, long, long, long, long);
long __kernel_heap_resize(long, long, long, long, long, long);
long __kernel_heap_reserve(long, long, long, long, long, long);
long __kernel_heap_commit(long, long, long, long, long, long);

static inline void *MapHeapPages(size_t size, int zeroed) {
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  return (void *)__kernel_heap_map((long)size, zeroed, 0, 0, 0, 0);
}

static inline void UnmapHeapPages(void *address, size_t size) {
  __kernel_heap_unmap((long)address, (long)size, 0, 0, 0, 0);
}

static inline int ResizeHeapPages(void *address, size_t old_size, size_t new_size) {
  return (int)__kernel_heap_resize((long)address, (long)old_size, (long)new_size, 0, 0, 0);
}

static inline void *ReserveHeapPages(void *address, size_t size) {
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  return (void *)__kernel_heap_reserve((long)address, (long)size, 0, 0, 0, 0);
}

static inline void CommitHeapPages(void *address, size_t size) {
  __kernel_heap_commit((long)address, (long)size, 0, 0, 0, 0);
}

#endif  // BACKTAB_LIBC_MALLOC_HEAP_PAGES_H_
