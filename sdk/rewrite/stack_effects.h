// What instructions do to the operand stack.

#ifndef BACKTAB_SDK_REWRITE_STACK_EFFECTS_H_
#define BACKTAB_SDK_REWRITE_STACK_EFFECTS_H_

#include <array>
#include <cstdint>
#include <optional>

namespace backtab {

// These follow kVectorPrefix.
enum LaneOpcode : std::uint8_t { kSplat64 = 0x12, kExtractLane64 = 0x1d, kReplaceLane64 = 0x1e };

struct StackEffect {
  std::uint8_t operands;
  std::uint8_t result;  // a ValueType, or kNoResult
  // Those of the operands, or 0 where the opcode does not tell.
  std::array<char, 3> types = {};
};

// For the instructions whose effect follows from the opcode alone. `second` is the number behind a
// prefix.
std::optional<StackEffect> EffectOf(std::uint8_t opcode, std::uint64_t second = 0);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_STACK_EFFECTS_H_
