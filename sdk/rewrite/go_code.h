// Adds preemption points to a function that Go has compiled (docs/internals/go.md).
//
// Such a function is a loop around a switch, whose cases are its basic blocks. Its parameter says
// at which one it begins or resumes. Go's registers are its locals and the module's globals.

#ifndef BACKTAB_SDK_REWRITE_GO_CODE_H_
#define BACKTAB_SDK_REWRITE_GO_CODE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace backtab {

enum GoGlobal : std::uint8_t { kGoStackPointer, kGoClosure, kGoroutine, kGoResult0, kGoResult1 };

// Go leaves the start of the table empty.
inline constexpr std::int32_t kGoFirstPlace = 0x1000;

// The most locals of a function that can hold pointers.
inline constexpr std::uint8_t kGoRegisters = 16;

// A point counts the global `budget` down. When that has run out, the point sets it to its own
// function's place in the table, and calls one of these.
struct GoPoints {
  std::uint64_t budget;
  std::uint64_t at_entry;  // without arguments
  std::uint64_t in_loop;   // with the next basic block and all registers
  // For a stack check that fails, in a function with a closure and in one without.
  std::uint64_t grow_with_closure;
  std::uint64_t grow;
  // Whether each of the module's functions gets points.
  std::vector<bool> in_function;
};

// Returns the new body. Returns nothing if it calls a function that is not in the module, or is not
// understood.
std::optional<std::string> RewriteGoFunction(std::string_view body, std::uint64_t index,
                                             const GoPoints& points);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_GO_CODE_H_
