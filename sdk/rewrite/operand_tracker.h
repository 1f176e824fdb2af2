// The base of passes that need to know where an instruction's operands come from. It follows the
// top of the operand stack through straight code, and forgets it at the edges of blocks.

#ifndef BACKTAB_SDK_REWRITE_OPERAND_TRACKER_H_
#define BACKTAB_SDK_REWRITE_OPERAND_TRACKER_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "module_editor.h"

namespace backtab {

class OperandTracker : public ModuleEditor {
 protected:
  // All but `end` and `height` are about values of type i32.
  struct Operand {
    enum Kind : std::uint8_t { kComputed, kConstant, kLocal };

    Kind kind = kComputed;
    // It is `constant`, or the sum of that and the present value of `local`.
    std::uint32_t constant = 0;
    std::uint64_t local = 0;
    // Bits that it has for certain.
    std::uint32_t ones = 0;
    // Where the instruction that has pushed it ends.
    std::size_t end = 0;
    // Differs for all known operands that are on the stack together.
    std::size_t height = 0;
  };

  explicit OperandTracker(std::string_view module) : ModuleEditor(module) {}

  // The operand that has `above` others on top of it, if it is known.
  std::optional<Operand> OperandBelow(std::size_t above) const;

  // Reads the rest of the instruction, and applies it to the stack.
  void ReadInstruction(std::size_t place, std::uint8_t opcode) override;

 private:
  void ReadLocalAccess(std::uint8_t opcode, std::uint64_t local);
  void ReadCall(const Signature& signature, std::size_t more_operands);
  bool ReadWideAddend(std::uint8_t opcode);
  Operand Sum() const;
  Operand Pop();
  void Pop(std::size_t count);
  void Push(Operand operand);

  // Only the top of the stack.
  std::vector<Operand> stack_;
};

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_OPERAND_TRACKER_H_
