#include_next <syscall.h>

/* Abseil's private direct_mmap.h takes every processor that it does not list for a 64-bit one. It
   gets an obsolete name from that list, which selects mmap2 and nothing else in Abseil. */
#ifdef ABSL_BASE_INTERNAL_DIRECT_MMAP_H_
#define __ARM_ARCH_3__ 1
#endif
