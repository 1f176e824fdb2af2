// Reads from a card table (gate/card_table.h) which pages of a mapped file need attention, so that
// its holes cost nothing. A mark is new until the kernel takes it, and then stays as an old one.

#ifndef BACKTAB_KERNEL_MM_CARD_MARKS_H_
#define BACKTAB_KERNEL_MM_CARD_MARKS_H_

#include <cstdint>

#include "base/containers.h"
#include "base/range.h"
#include "gate/card_table.h"

namespace kernel {

// Ranges are those of addresses. Without a table, all of them always have a new mark.
struct CardMarks {
  // The first part of the range that has marks. If there is none, it is empty and at the end.
  Range FirstMarked(Range range) const;

  // Calls `visit` with each such part, which it may mark again.
  template <typename Visit>
  void ForEachMarked(Range range, Visit visit) const {
    for (Range part; !(part = FirstMarked(range)).empty(); range.begin = part.end) visit(part);
  }

  // Takes the new marks of the range, and calls `visit` with what they stand for. That can reach
  // beyond the range.
  template <typename Visit>
  void TakeNew(Range range, Visit visit) const {
    if (table == 0) return visit(range);
    for (Range cards = CardsFor(range); !cards.empty();) {
      const Range taken = TakeFirstRun(cards);
      if (!taken.empty()) visit(AddressesFor(taken));
      cards.begin = taken.end;
    }
  }

  void Mark(Range range) const;

  uintptr_t table = 0;
  CardFormat format = kLargeCards;
  // Only a shared kernel has instances.
  int instance = 0;

 private:
  Range CardsFor(Range range) const;
  Range AddressesFor(Range cards) const;
  Range FirstRun(Range cards, uint8_t kinds) const;
  Range TakeFirstRun(Range cards) const;
  void Fill(Range cards, uint8_t mark) const;

  // Each placement has these in its page_handle.cc.
  void Read(size_t card, Bytes marks) const;
  void Write(size_t card, ConstBytes marks) const;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_MM_CARD_MARKS_H_
