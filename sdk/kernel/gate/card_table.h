// The card table of a program with write barriers (docs/internals/processes.md). Like interface.h,
// this never changes.
//
// Memory is divided into cards, and the table has one byte for each. After a store and before its
// next call, the program sets a byte to 1. That mark says that the card or the
// one after it may have changed, so one mark covers all fields of a small structure.

#ifndef BACKTAB_KERNEL_GATE_CARD_TABLE_H_
#define BACKTAB_KERNEL_GATE_CARD_TABLE_H_

#include <cstdint>

namespace kernel {

struct CardFormat {
  constexpr std::uint32_t card_size() const { return std::uint32_t{1} << bits; }

  // The table ends at ImageLayout::heap_begin, so earlier kernels take it for static data. It has a
  // spare unit of memory, because an address that wraps around leaves its mark beyond the last
  // card.
  constexpr std::uint32_t table_size() const { return (std::uint32_t{1} << (32 - bits)) + 65536; }

  std::uint32_t bits;
  // The last eight bytes of the table. Other programs have zeros or a variable there.
  std::uint64_t signature;
};

// For a program that forks. It marks all its stores.
inline constexpr CardFormat kSmallCards = {9, 0x3173'6472'6163'b7d5};
inline constexpr std::uint32_t kCardSize = kSmallCards.card_size();

// For any other. It must mark only the stores that can be to a mapped file.
inline constexpr CardFormat kLargeCards = {16, 0x3273'6472'6163'b7d5};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_GATE_CARD_TABLE_H_
