// Memory protection for programs that are linked with -fsimulation
// (docs/internals/memory-checks.md). Like those of interface.h, these layouts and numbers never
// change. This header is C and C++.

#ifndef BACKTAB_KERNEL_GATE_MEMORY_CHECKS_H_
#define BACKTAB_KERNEL_GATE_MEMORY_CHECKS_H_

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// The call page_rights returns a sum of these, or 0 for a page that is not mapped. The first two
// equal PROT_READ and PROT_WRITE.
enum {
  kPageReadable = 1,
  kPageWritable = 2,
  kPageMapped = 4,
  kPageBeyondFile = 8,
  // Its stores go to a simulated disk.
  kPageOnDisk = 16,
};

// The argument of the call enforce_protection.
struct ProtectedLayout {
  // The kernel fills this range with zeros when a page may have lost a right.
  uint32_t cache;
  uint32_t cache_size;
  // The pages below are not mapped until the main stack grows into them.
  uint32_t stack_floor;
  // Whole pages that cannot be written.
  uint32_t constants_begin;
  uint32_t constants_end;
};

// The words of a freed block. As a pointer, it leads to memory that is hardly ever mapped.
static const uint32_t kFreedWord = 0xfeed8f50;

#ifdef __cplusplus
extern "C" {
#endif

bool backtab_is_readable(uintptr_t address);

// Faults unless the range can be read. It may have been freed.
void backtab_check_load(uintptr_t address, size_t size);

// Ends the process as `abort` does, and names the error in the report.
__attribute__((__noreturn__)) void backtab_heap_error(const char* error, uintptr_t address);

// Whether the address is in a block that was freed and cannot have been allocated again. It is in
// sdk/runtime/checked_heap.c, which a program with an allocator of its own may lack.
__attribute__((__weak__)) bool backtab_is_freed(uintptr_t address);

#ifdef __cplusplus
}

namespace kernel::gate {

// Set by each store to a page with kPageOnDisk.
inline constinit bool has_stored_to_disk = false;

}  // namespace kernel::gate
#endif

#endif  // BACKTAB_KERNEL_GATE_MEMORY_CHECKS_H_
