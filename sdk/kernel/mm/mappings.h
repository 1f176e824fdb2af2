// The process's table of memory mappings: disjoint regions of whole pages, which own their pages.
// The program's data, its main stack and its malloc are not in it (see mm/heap_pages.h).
//
// Only some programs enforce protection (mm/protection.h). The table is a sorted array, so adding
// or removing a region invalidates all slices of it.

#ifndef BACKTAB_KERNEL_MM_MAPPINGS_H_
#define BACKTAB_KERNEL_MM_MAPPINGS_H_

#include <sys/mman.h>

#include <cstddef>
#include <cstdint>

#include "base/chunked_array.h"
#include "base/ref.h"
#include "base/user_memory.h"
#include "mm/held_file.h"
#include "mm/write_access.h"

namespace kernel {

class Inode;

// The file behind one region (mm/file_view.h), or memory that processes share
// (shared/mm/shared_mapping.h). Only mmap2 links the implementation. Addresses lie in the region,
// and functions that return `long` return 0 or a negative errno.
class Backing : public RefCounted {
 public:
  // Gives up the pages from `address` on, and returns their backing.
  virtual Ref<Backing> Split(UserAddress address) = 0;

  // Whether `next` maps the same file in the same way, from where this one ends.
  virtual bool IsContinuedBy(const Backing& next) const = 0;

  // Maps the file in the same way into the reserved pages at `to`. They begin with the offset that
  // corresponds to `from`, which may also be the region's end. The caller will unmap `leaving`
  // bytes from there on.
  virtual long MapAgain(UserAddress from, size_t leaving, UserAddress to, size_t size,
                        Ref<Backing>& backing) = 0;

  // Lets pages that several mappings use be written through another open file.
  virtual void GrantWriting(Inode& inode) = 0;

  virtual long AllowWrites() = 0;

  // Writes a shared mapping's stores to the file.
  virtual long Flush(UserAddress begin, UserAddress end) = 0;

  // Makes these pages durable; they may go on in the backings that continue this one. Releases the
  // kernel lock, so the region may be gone afterwards.
  virtual long Sync(UserAddress begin, UserAddress end) = 0;

  // Replaces a private mapping's stores by the file's contents.
  virtual long Reload(UserAddress begin, UserAddress end) = 0;

  // The end of the pages that the file covers. Those after it must not be touched.
  virtual UserAddress BackedEnd() const = 0;
};

struct Region {
  UserAddress begin = 0;
  UserAddress end = 0;
  uint8_t protection = PROT_NONE;
  bool shared = false;
  // Anonymous memory is zeroed when it first becomes accessible, so reserving is cheap.
  bool needs_zeroing = false;
  // How many calls of mmap have returned these pages. Shared mappings of one range of a file are
  // the same memory.
  uint32_t users = 1;
  WriteAccess write_access{};
  // Null for anonymous memory. It is destroyed after the backing, which writes its stores then.
  Ref<HeldFile> files{};
  // Null for anonymous memory that no other process can see.
  Ref<Backing> backing{};

  // For a call of mmap or shmat that returns a range with these pages.
  void AddUser(UserAddress from, UserAddress to, int wanted_protection, bool may_write);

  size_t size() const { return end - begin; }
  // Whether RLIMIT_DATA counts it.
  bool is_data() const { return !shared && (protection & PROT_WRITE) != 0; }
};

using RegionSlice = ChunkedArray<Region>::Slice;

// The table of the calling process, for the functions below.
ChunkedArray<Region>& RegionTable();

// All regions, in the order of their addresses.
RegionSlice Regions();

// The regions that have pages in the range. The first and the last may reach beyond it.
RegionSlice RegionsIn(UserAddress begin, UserAddress end);

// The same, after splitting those that reach beyond the range.
RegionSlice IsolateRegions(UserAddress begin, UserAddress end);

// Joins equal anonymous regions in the range and at its ends.
void MergeRegions(UserAddress begin, UserAddress end);

// Adds a region whose pages the caller has reserved.
void AddRegion(Region region);

// Whether the range is what Linux would keep as one mapping.
bool IsOneMapping(UserAddress begin, UserAddress end);

// Whether all pages of the range are the program's, in the table or not.
bool IsMapped(UserAddress address, size_t size);

long FlushRegions(UserAddress begin, UserAddress end);

// Reserves the range for a new region and removes the regions in it, as MAP_FIXED does. Pages that
// are in use outside of the table, or by several mappings, cannot be replaced: -ENOMEM.
long ReplaceRegions(UserAddress address, size_t size);

// As munmap. If stores cannot be written to their file, it fails and keeps the mapping. It does not
// write to the pages, but the next allocation may. Of mappings that share pages, it ends the
// newest that was made with this range, or else the newest.
long Unmap(UserAddress address, size_t size);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_MM_MAPPINGS_H_
