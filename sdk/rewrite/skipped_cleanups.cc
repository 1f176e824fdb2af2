#include "skipped_cleanups.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "module_editor.h"
#include "module_writer.h"

namespace backtab {
namespace {

class CleanupSkipper : ModuleEditor {
 public:
  CleanupSkipper(std::string_view module, const Symbols& symbols, std::uint64_t continue_jump)
      : ModuleEditor(module),
        symbols_(symbols),
        continue_jump_(continue_jump),
        setjmp_test_(symbols.FindFunction("__wasm_setjmp_test")) {}

  std::optional<std::string> Run() {
    if (!Open() || !ReadFunctions() || !has_setjmp_ || !edited()) return std::nullopt;
    return Write();
  }

 private:
  // A handler's first instruction with an effect, which restores the stack pointer.
  struct Start {
    std::size_t begin;
    std::size_t end;
    std::uint8_t opcode;
    std::uint64_t operand;
  };

  void ReadFunction(std::size_t place, std::size_t end) override {
    blocks_.clear();
    starts_.clear();
    calls_setjmp_ = false;
    ModuleEditor::ReadFunction(place, end);
    // The C library's own jump ends a thread, which does run destructors.
    const auto origin = symbols_.functions().find(function_);
    if (origin == symbols_.functions().end() || origin->second.is_of_kernel() ||
        origin->second.file.find("/runtime/libc.a(") != std::string_view::npos) {
      return;
    }
    has_setjmp_ |= calls_setjmp_;
    if (calls_setjmp_) return;
    for (const Start& start : starts_) {
      // The call usually fits in the padding that the linker has left in the operand.
      std::string code;
      AppendInstruction(code, kCall, continue_jump_);
      const std::size_t size = start.end - start.begin;
      AppendInstruction(code, start.opcode, start.operand, size - std::min(size, code.size() + 1));
      Splice(start.begin, start.end, std::move(code));
    }
  }

  void ReadHandler() {
    const bool catches_all = Byte() >= kCatchAny;
    if (!catches_all) Number();
    const std::uint64_t depth = Number();
    if (catches_all && depth < blocks_.size()) blocks_[blocks_.size() - 1 - depth] = true;
  }

  void ReadInstruction(std::size_t place, std::uint8_t opcode) override {
    if (opcode == kCall || opcode == kGlobalSet) {
      const std::uint64_t operand = Number();
      calls_setjmp_ |= opcode == kCall && operand == setjmp_test_;
      if (is_at_handler_) starts_.push_back({place, position_, opcode, operand});
    } else if (opcode == kTryTable) {
      Type();
      List([&] { ReadHandler(); });
    } else {
      Operands(opcode);
    }
    const bool begins_block = (opcode >= kBlock && opcode <= kIf) || opcode == kTryTable;
    if (begins_block) {
      blocks_.push_back(false);
    } else if (opcode == kEnd && !blocks_.empty()) {
      is_at_handler_ = blocks_.back();
      blocks_.pop_back();
    } else if (opcode != kDrop && (opcode < kLocalGet || opcode > kLocalTee)) {
      is_at_handler_ = false;
    }
  }

  const Symbols& symbols_;
  const std::uint64_t continue_jump_;
  const std::optional<std::uint64_t> setjmp_test_;
  bool has_setjmp_ = false;

  // The state in one function.
  std::vector<bool> blocks_;  // for each open one, whether a handler of all exceptions follows it
  std::vector<Start> starts_;
  bool is_at_handler_ = false;
  bool calls_setjmp_ = false;
};

}  // namespace

std::optional<std::string> WithSkippedCleanups(std::string_view module, const Symbols& symbols) {
  const std::optional<std::uint64_t> continue_jump = symbols.FindFunction(kContinueJump);
  return continue_jump ? CleanupSkipper(module, symbols, *continue_jump).Run() : std::nullopt;
}

}  // namespace backtab
