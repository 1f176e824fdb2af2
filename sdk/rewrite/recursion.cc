#include "recursion.h"

#include <map>
#include <utility>
#include <vector>

#include "module_editor.h"
#include "module_writer.h"

namespace backtab {
namespace {

class RecursionEditor : ModuleEditor {
 public:
  RecursionEditor(std::string_view module, const Symbols& symbols)
      : ModuleEditor(module), stack_pointer_(symbols.FindGlobal("__stack_pointer")) {}

  std::optional<std::string> Run() {
    if (!stack_pointer_ || !Open()) return std::nullopt;
    functions_.resize(function_types().size());
    if (!ReadFunctions()) return std::nullopt;
    for (Function& function : functions_) {
      if (!function.was_entered) Search(function);
    }
    if (!edited()) return std::nullopt;
    return Write();
  }

 private:
  static constexpr std::int32_t kFrameSize = 128;

  struct Call {
    std::size_t begin;
    std::size_t end;
    std::uint64_t callee;
  };
  struct Function {
    std::vector<Call> calls;  // that the search has not followed yet
    bool was_entered = false;
    bool was_left = false;
  };

  void ReadInstruction(std::size_t place, std::uint8_t opcode) override {
    if (opcode != kCall) return Operands(opcode);
    const std::uint64_t callee = Number();
    if (function_ >= functions_.size() || callee >= functions_.size()) {
      understood_ = false;
      return;
    }
    functions_[function_].calls.push_back({place, position_, callee});
  }

  // Every cycle has a call that leads back to a function on the path of a depth-first search.
  void Search(Function& root) {
    for (std::vector<Function*> path = {&root}; !path.empty();) {
      Function& function = *path.back();
      function.was_entered = true;
      if (function.calls.empty()) {
        function.was_left = true;
        path.pop_back();
        continue;
      }
      const Call call = function.calls.back();
      function.calls.pop_back();
      Function& callee = functions_[call.callee];
      if (!callee.was_entered) {
        path.push_back(&callee);
      } else if (!callee.was_left) {
        std::string code;
        AppendInstruction(code, kCall, WrapperOf(call.callee), call.end - call.begin - 1);
        Splice(call.begin, call.end, std::move(code));
      }
    }
  }

  std::uint64_t WrapperOf(std::uint64_t callee) {
    const auto [wrapper, is_new] = wrappers_.try_emplace(callee);
    if (!is_new) return wrapper->second;
    const Signature signature = SignatureOf(callee);
    std::string body(1, '\0');
    AppendMove(body, kI32Subtract);
    for (std::size_t i = 0; i < signature.parameters.size(); ++i) {
      AppendInstruction(body, kLocalGet, i);
    }
    AppendInstruction(body, kCall, callee);
    AppendMove(body, kI32Add);
    AppendBytes(body, {kEnd});
    return wrapper->second = AddFunction("recursion", signature, body);
  }

  void AppendMove(std::string& body, Opcode direction) const {
    AppendInstruction(body, kGlobalGet, stack_pointer_.value_or(0));
    AppendConstant(body, kFrameSize);
    AppendBytes(body, {direction});
    AppendInstruction(body, kGlobalSet, stack_pointer_.value_or(0));
  }

  const std::optional<std::uint64_t> stack_pointer_;
  std::vector<Function> functions_;
  std::map<std::uint64_t, std::uint64_t> wrappers_;  // by callee
};

}  // namespace

std::optional<std::string> WithRecursionFrames(std::string_view module, const Symbols& symbols) {
  return RecursionEditor(module, symbols).Run();
}

}  // namespace backtab
