#include "preemption.h"

#include <map>
#include <vector>

#include "module_editor.h"

namespace backtab {
namespace {

class InterruptibleFinder : ModuleEditor {
 public:
  InterruptibleFinder(std::string_view module, const Symbols& symbols)
      : ModuleEditor(module),
        symbols_(symbols),
        stack_pointer_(symbols.FindGlobal("__stack_pointer")) {}

  std::set<std::uint64_t> Run() {
    if (!Open() || !ReadFunctions()) return {};
    std::vector<std::uint64_t> pending;
    std::set<std::uint64_t> outside;
    for (const auto& [index, origin] : symbols_.functions()) {
      if (origin.is_of_kernel()) {
        pending.push_back(index);
      } else if (!origin.is_of_sanitizer()) {
        outside.insert(index);
      }
    }
    while (!pending.empty()) {
      const std::uint64_t caller = pending.back();
      pending.pop_back();
      for (const std::uint64_t callee : callees_[caller]) {
        if (outside.contains(callee) && symbols_.functions().at(callee).symbol.starts_with("_Z")) {
          outside.erase(callee);
          pending.push_back(callee);
        }
      }
    }
    for (const std::uint64_t function : with_red_zone_) outside.erase(function);
    return outside;
  }

 private:
  void ReadFunction(std::size_t place, std::size_t end) override {
    is_after_read_ = has_frame_ = writes_stack_pointer_ = false;
    ModuleReader::ReadFunction(place, end);
    if (has_frame_ && !writes_stack_pointer_) with_red_zone_.push_back(function_);
  }

  void ReadInstruction(std::size_t /*place*/, std::uint8_t opcode) override {
    // Only a subtraction makes a frame. Where clang has optimized one away, it still reads the
    // pointer.
    has_frame_ |= is_after_read_ && opcode == kI32Subtract;
    is_after_read_ &= opcode == kI32Constant || (opcode >= kLocalGet && opcode <= kLocalTee);
    if (opcode == kCall || opcode == kReturnCall) {
      callees_[function_].push_back(Number());
    } else if (opcode == kGlobalGet) {
      is_after_read_ = Number() == stack_pointer_;
    } else if (opcode == kGlobalSet) {
      writes_stack_pointer_ |= Number() == stack_pointer_;
    } else {
      Operands(opcode);
    }
  }

  const Symbols& symbols_;
  const std::optional<std::uint64_t> stack_pointer_;
  std::map<std::uint64_t, std::vector<std::uint64_t>> callees_;
  std::vector<std::uint64_t> with_red_zone_;
  bool is_after_read_ = false;  // of the stack pointer, with only moves and constants since
  bool has_frame_ = false;
  bool writes_stack_pointer_ = false;
};

}  // namespace

std::set<std::uint64_t> InterruptibleFunctions(std::string_view module, const Symbols& symbols) {
  return InterruptibleFinder(module, symbols).Run();
}

}  // namespace backtab
