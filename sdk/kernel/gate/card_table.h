// The card table of a program with write barriers (docs/internals/processes.md). Like interface.h,
// this never changes.
//
// Memory is divided into cards, and the table has one byte for each. After a store and before its
// next call, the program sets a byte to a value other than 0. That mark says that the card or the
// one after it may have changed, so one mark covers all fields of a small structure.

#ifndef BACKTAB_KERNEL_GATE_CARD_TABLE_H_
#define BACKTAB_KERNEL_GATE_CARD_TABLE_H_

#include <cstdint>

namespace kernel {

inline constexpr std::uint32_t kCardBits = 9;
inline constexpr std::uint32_t kCardSize = 1 << kCardBits;

// The table ends at ImageLayout::heap_begin, so earlier kernels take it for static data. It has a
// spare unit of memory, because an address that wraps around leaves its mark beyond the last card.
inline constexpr std::uint32_t kCardTableSize = (std::uint32_t{1} << (32 - kCardBits)) + 65536;

// The last eight bytes of the table. Other programs have zeros or a variable there.
inline constexpr std::uint64_t kCardTableSignature = 0x3173'6472'6163'b7d5;

}  // namespace kernel

#endif  // BACKTAB_KERNEL_GATE_CARD_TABLE_H_
