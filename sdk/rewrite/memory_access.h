// Reads the instructions that access memory.

#ifndef BACKTAB_SDK_REWRITE_MEMORY_ACCESS_H_
#define BACKTAB_SDK_REWRITE_MEMORY_ACCESS_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace backtab {

struct MemoryAccess {
  // kAtomic changes memory.
  enum Kind : std::uint8_t { kLoad, kVectorLoad, kAtomicLoad, kStore, kAtomic, kFill, kCopy };

  Kind kind;
  std::string operands;  // their types; the address comes first
  // 0 if the last operand has it.
  std::int32_t size = 0;
  std::uint64_t offset = 0;

  bool only_reads() const { return kind < kStore; }
};

// Returns nothing if the instruction at `place` is of another kind.
std::optional<MemoryAccess> MemoryAccessAt(std::string_view module, std::size_t place);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_MEMORY_ACCESS_H_
