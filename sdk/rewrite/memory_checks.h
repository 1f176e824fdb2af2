// The part of access_points.h that decides which check an access needs.
// docs/internals/memory-checks.md has the overview.

#ifndef BACKTAB_SDK_REWRITE_MEMORY_CHECKS_H_
#define BACKTAB_SDK_REWRITE_MEMORY_CHECKS_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "memory_access.h"
#include "operand_tracker.h"
#include "symbols.h"

namespace backtab {

// Whether a function of the toolchain's libraries gets checks.
bool IsCheckedLibraryCode(const Origin& origin);

// The functions of the point and the checks, which call others only in their slow paths.
std::set<std::uint64_t> FunctionsAtAccesses(const Symbols& symbols);

class CheckPlanner : public OperandTracker {
 protected:
  CheckPlanner(std::string_view module, const Symbols& symbols);

  // Call this once, after Open.
  void PrepareRuntime();
  void BeginFunction(bool is_of_c_library);

  // The function that checks the address of the next instruction, unless that cannot fault.
  std::optional<std::uint64_t> CheckOf(const MemoryAccess& access) const;

  // Whether the next instruction accesses the function's frame. Ask once for each access.
  bool NoteUseOfFrame(const MemoryAccess& access);

  // At the end of a function: whether it has passed on no address in its frame.
  bool IsFramePrivate() const { return frame_pointers_ == 0; }

  // What a call does to memory, if it stands for a bulk instruction.
  std::optional<MemoryAccess> AccessOfCall(std::uint64_t callee) const;

  // Reads the rest of an instruction, and returns the code that has to follow it.
  std::string Follow(std::size_t place, std::uint8_t opcode);

  // The same in a function without checks, which also calls string functions without them.
  void ReadUnchecked(std::size_t place, std::uint8_t opcode);

  // In sdk/kernel/gate/memory_checks.cc.
  const std::uint64_t check_load_;
  const std::uint64_t check_read_;
  const std::uint64_t check_write_;
  const std::uint64_t check_callee_;

 private:
  std::uint64_t Require(const Symbols& symbols, std::string_view name);
  std::string_view SymbolOf(std::uint64_t function) const;
  bool IsInFrame(std::size_t operands_above) const;
  bool IsAlwaysValid(const MemoryAccess& access) const;
  void FollowFrame(std::uint8_t opcode, std::uint64_t operand);

  const Symbols& symbols_;
  const std::optional<std::uint64_t> stack_pointer_;
  const std::optional<std::uint64_t> move_stack_;
  const bool has_mprotect_;
  const Segment constants_;
  const Segment variables_;
  const Segment zeroed_;
  std::map<std::uint64_t, std::uint64_t> unchecked_copies_;

  // The function that is being read.
  std::string first_opcodes_;
  std::uint8_t previous_ = kNop;
  std::optional<std::uint64_t> frame_;  // the local that points to it
  // The reads of that local, less those that accesses and the stack pointer have consumed.
  int frame_pointers_ = 0;
  bool may_speculate_ = true;
  bool has_subtracted_ = false;  // with only moves and rounding since
};

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_MEMORY_CHECKS_H_
