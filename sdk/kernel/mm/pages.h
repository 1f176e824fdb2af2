// Pages for the kernel's heap, and for the malloc and mmap of the calling process.
//
// No function here lets another thread run, so none needs the kernel lock. All addresses and sizes
// are multiples of kPageSize.

#ifndef BACKTAB_KERNEL_MM_PAGES_H_
#define BACKTAB_KERNEL_MM_PAGES_H_

#include <cstddef>
#include <cstdint>

namespace kernel {

inline constexpr size_t kPageSize = 4096;

// Rounds up; 0 if that overflows.
constexpr size_t WholePages(size_t size) { return (size + kPageSize - 1) & ~(kPageSize - 1); }

enum class Contents : bool { kAny, kZeros };

// For the kernel's own use. Null when there is no memory.
void* AllocatePages(size_t size, Contents contents = Contents::kAny);
void FreePages(void* pages, size_t size);

enum class Purpose : bool { kHeap, kMapping };

// For the program. Returns the lowest free range of this size, or 0. The pages must not be written
// before they are committed.
uintptr_t ReservePages(size_t size, Purpose purpose = Purpose::kMapping);

// Whether the caller could as well use other pages. Processes that share an instance then keep out
// of each other's addresses.
enum class Placement : bool { kRequired, kPreferred };

// The same at a given address, which may lie beyond the present end of memory. Returns false unless
// all pages are free.
bool ReservePagesAt(uintptr_t address, size_t size, Placement placement = Placement::kRequired);

// Prepares reserved pages for writing. Zeroing costs nothing for pages that were never committed.
void CommitPages(uintptr_t address, size_t size, Contents contents);

void ReleasePages(uintptr_t address, size_t size);

// These take committed pages.
void ZeroPages(uintptr_t address, size_t size);
void CopyPages(uintptr_t to, uintptr_t from, size_t size);

// What a forked child gets of pages, as a sum of bits. Releasing the pages clears them.
inline constexpr unsigned kOmitOnFork = 1;
inline constexpr unsigned kWipeOnFork = 2;
// The C library's stack for a thread. The child gets nothing below the thread's stack pointer.
inline constexpr unsigned kThreadStack = 4;
unsigned ForkAdviceAt(uintptr_t address);
void SetForkAdvice(uintptr_t address, size_t size, unsigned bits, bool set);

// Keeps the heaps out of the range that was unmapped last. On Linux they lie elsewhere, so a
// program may expect the range to stay free until it maps it again.
void KeepForMappings(uintptr_t address, size_t size);

// The heaps should rather reuse pages than make the memory grow by much more than this.
inline constexpr size_t kMaxKeptForMappings = size_t{4} << 20;

enum class PageOwner : uint8_t {
  kNone,  // free, or beyond the end of memory
  kKernel,
  kProgram,  // also its data, its main stack and its malloc
};

// Pages in a row that have one owner.
struct PageRun {
  PageOwner owner;
  size_t size;
};

// The run that begins at `address`, cut to `most` bytes.
PageRun PageRunAt(uintptr_t address, size_t most);

// The bytes that are reserved for the program, without its data and its main stack.
size_t ReservedBytes();

// The bytes from the start of the program's memory to the end of its data and its main stack.
size_t StaticBytes();

// The size of the program's memory, which only grows.
size_t ProgramMemorySize();

}  // namespace kernel

#endif  // BACKTAB_KERNEL_MM_PAGES_H_
