// What ordinary instructions do in the place of an atomic one.

#ifndef BACKTAB_SDK_REWRITE_ATOMIC_ACCESS_H_
#define BACKTAB_SDK_REWRITE_ATOMIC_ACCESS_H_

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "module_editor.h"

namespace backtab {

// An instruction that reads or writes memory atomically: its opcode, which follows a prefix, and
// its offset. It takes from the stack (address), (address, operand) or (address, expected,
// replacement).
struct AtomicAccess {
  std::uint8_t opcode;
  std::uint64_t offset;

  auto operator<=>(const AtomicAccess&) const = default;

  // Others wait, wake or are a fence.
  static bool IsOne(std::uint8_t opcode);

  bool loads() const;
  bool stores() const;
  bool compares() const;
  // Whether it is about a value of 64 bits, or of less in a value of that type.
  bool wide() const;
  // Of a load or store: the opcode of the ordinary one, which has the same operands.
  std::uint8_t ordinary_opcode() const;
};

// Local variables that a function gets for the instructions below. One serves all of the same use.
class ScratchLocals {
 public:
  enum Use : std::uint8_t { kAddress, kOld, kOperand, kReplacement };

  // `first` is the number of the first one.
  explicit ScratchLocals(std::uint64_t first) : first_(first) {}

  std::uint64_t Find(Use use, std::uint8_t type);
  // Groups of a function's declaration.
  std::uint64_t groups() const { return locals_.size(); }
  std::string Declaration() const;

 private:
  std::uint64_t first_;
  std::vector<std::pair<Use, std::uint8_t>> locals_;  // with their types
};

// Instructions that push what an access takes from the stack, as far as single ones do.
struct AccessOperands {
  std::string address;  // for once more: it is on the stack
  // When these are there, the values are not on the stack.
  std::string operand;  // or what is expected
  std::string replacement;
};

// Ordinary instructions that do the same as `access`, whose result is pushed only if it `is_used`.
// The function `preempt` is called where the program may be waiting for another thread: where it
// reads, exchanges or compares, or changes nothing.
std::string OrdinaryInstructions(const AtomicAccess& access, AccessOperands operands, bool is_used,
                                 ScratchLocals& scratch, std::optional<std::uint64_t> preempt);

// A function that does so with its parameters: its type, and its body.
Signature SignatureOfFunction(const AtomicAccess& access);
std::string BodyOfFunction(const AtomicAccess& access, std::optional<std::uint64_t> preempt);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_ATOMIC_ACCESS_H_
