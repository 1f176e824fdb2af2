// The program break, for programs with an allocator of their own; musl's sbrk only fails.
//
// The break moves within an area of the kernel's pages. When the area is full and cannot be
// extended, sbrk continues in a new one, which looks to the caller as if another allocator had
// moved the break.
#define _GNU_SOURCE
#include <errno.h>
#include <stdint.h>
#include <string.h>
#include <unistd.h>

#include "heap_pages.h"

// Reserved pages cost nothing, but fork copies those that are committed.
static const size_t kStep = 16 << 20;
static const size_t kCommitStep = 64 << 10;

static char *area;
static size_t capacity;
static size_t committed;
// The area is zero from here on.
static size_t used;

static int MakeRoom(size_t more) {
  if (area && more <= capacity - used) return 1;
  if (more > SIZE_MAX - kStep - capacity) return 0;
  const size_t size = (more / kStep + 1) * kStep;
  if (area && ReserveHeapPages(area + capacity, size)) {
    capacity += size;
    return 1;
  }
  char *const fresh = ReserveHeapPages(NULL, size);
  if (!fresh) return 0;
  area = fresh;
  capacity = size;
  committed = used = 0;
  return 1;
}

void *sbrk(intptr_t increment) {
  const size_t more = increment > 0 ? (size_t)increment : 0;
  const size_t less = increment < 0 ? -(size_t)increment : 0;
  if (less > used || !MakeRoom(more)) {
    errno = ENOMEM;
    return (void *)-1;  // NOLINT(performance-no-int-to-ptr)
  }
  char *const before = area + used;
  memset(before - less, 0, less);
  used += more - less;
  if (used > committed) {
    const size_t size = (used - committed + kCommitStep - 1) / kCommitStep * kCommitStep;
    CommitHeapPages(area + committed, size);
    committed += size;
  }
  return before;
}
