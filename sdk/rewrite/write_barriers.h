// Makes a program note which parts of its memory it changes, so that a switch between its processes
// copies only those, and the kernel finds its stores to mapped files. sdk/kernel/gate/card_table.h
// has the format, and docs/internals/processes.md the overview.
//
// Each store is followed by a mark in the card table. The kernel removes marks only during a call,
// so a mark is left out if all paths since the last call have set the same one.

#ifndef BACKTAB_SDK_REWRITE_WRITE_BARRIERS_H_
#define BACKTAB_SDK_REWRITE_WRITE_BARRIERS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "../kernel/gate/card_table.h"

namespace backtab {

struct BarrierOptions {
  // The function that returns the ImageLayout.
  std::uint64_t layout_function;
  kernel::CardFormat cards;
  bool is_go = false;
};

// Adds the table in front of the heap, and sets `card_table` to its address. Returns nothing
// for a module that is not understood, has atomic stores or has no room. With small cards, later
// passes must mark for the stores that they add.
std::optional<std::string> WithWriteBarriers(std::string_view module, const BarrierOptions& options,
                                             std::optional<std::uint32_t>& card_table);

// Appends code that pops an address, and marks for at most one card's size of bytes from there on.
void AppendMark(std::string& code, std::uint64_t card_table, kernel::CardFormat cards);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_WRITE_BARRIERS_H_
