// What the kernel knows of the memory of an instance with write barriers
// (docs/internals/processes.md).
//
// Each card of the instance equals that of the mirror, unless the card table has a mark for it or
// for the card before it. This holds whichever process the bytes belong to. The program's barriers
// keep it true for its stores, and the kernel must call Mark for its own.

#ifndef BACKTAB_KERNEL_SHARED_MM_MIRROR_H_
#define BACKTAB_KERNEL_SHARED_MM_MIRROR_H_

#include <cstddef>
#include <cstdint>

#include "base/ref.h"
#include "host/instances.h"
#include "shared/mm/card_tree.h"
#include "shared/mm/range_map.h"

namespace kernel {

// Ranges are those of addresses.
class Mirror {
 public:
  // It begins as all zeros.
  Mirror(host::InstanceId instance, uintptr_t card_table)
      : instance_(instance), table_(card_table) {}

  void Mark(Range range);
  // Must accompany every other change to the card table.
  void ForgetRecentMarks();

  // A snapshot of the range, for which only the marked cards are read. Null when there is no swap
  // space.
  Ref<CardTree> Save(Range range);

  // Makes the range equal to a snapshot, and writes only the cards that may differ.
  void Restore(Range range, CardTree& snapshot);

  // For a range that was just saved and that no process can write to until NoteUse. Restore then
  // need not look for marks there.
  void NoteVacancy(Range range);
  void NoteUse(Range range);

  // Frees the swap space of whole pages that are no longer in use.
  void Forget(Range range);

  // The most swap space that Save would take.
  size_t CountMarked(Range range);

 private:
  class Scan;

  // Returns false when there is no swap space.
  bool SaveCard(size_t card);

  const host::InstanceId instance_;
  const uintptr_t table_;
  CardTree contents_;
  // 1 for the cards that are vacant.
  RangeMap vacant_;
  uint32_t restores_ = 0;
  // System calls write to the same few places again and again. These cards have a mark for certain;
  // each is stored as its number plus one.
  uint32_t marked_[16] = {};
};

// Copies a range of a snapshot to any place, without marks.
void CopyFromSnapshot(host::Location to, const CardTree& snapshot, Range range);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_MM_MIRROR_H_
