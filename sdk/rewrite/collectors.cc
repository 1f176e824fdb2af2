#include "collectors.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>

#include "function_code.h"
#include "liveness.h"
#include "module_editor.h"

namespace backtab {
namespace {

constexpr std::pair<const char*, const char*> kCollectorSigns[] = {
    {"ruby_init_stack", "it contains Ruby"},
    {"scm_init_guile", "it contains Guile"},
    {"scm_with_guile", "it contains Guile"},
    {"GC_push_all_stack", "it contains Boehm's libgc"},
    {"GC_mark_some", "it contains Boehm's libgc"},
    {"__save_registers", "it calls __builtin_unwind_init"},
};

// clang makes a function that calls setjmp catch each jump. The handler calls __wasm_setjmp_test,
// and passes a jump to another function on with __wasm_longjmp(buffer, value).
class SetjmpFinder : ModuleEditor {
 public:
  SetjmpFinder(std::string_view module, const Symbols& symbols,
               const std::vector<std::string>& libraries, std::uint64_t test)
      : ModuleEditor(module),
        symbols_(symbols),
        libraries_(libraries),
        test_(test),
        longjmp_(symbols.FindFunction("__wasm_longjmp")),
        context_{module, types(), function_types(), {}, calls_, true} {}

  // Returns the name of a function whose setjmp never returns again, or is not asked whether it
  // has.
  std::string_view Run() {
    if (!Open()) return {};
    for (const Global& global : globals()) context_.globals += module_[global.mutability - 1];
    calls_.functions.resize(function_types().size(), UnwindRole::kNone);
    calls_.types.resize(types().size(), UnwindRole::kNone);
    ReadFunctions();
    const bool jumps = jumps_ || std::ranges::any_of(kJumps, [this](const char* name) {
                         return symbols_.FindFunction(name).has_value();
                       });
    return jumps ? ignoring_ : any_;
  }

 private:
  static constexpr const char* kJumps[] = {"longjmp", "_longjmp", "siglongjmp"};

  void ReadFunction(std::size_t place, std::size_t end) override {
    const std::size_t begin = position_;
    tests_ = 0;
    longjmps_.clear();
    ModuleReader::ReadFunction(place, end);
    const auto origin = symbols_.functions().find(function_);
    if (!understood_ || origin == symbols_.functions().end() || longjmps_.empty()) return;
    const auto& [file, name] = origin->second;
    if (std::ranges::any_of(libraries_, [&](const auto& path) { return file.starts_with(path); })) {
      return;
    }
    jumps_ |= longjmps_.size() > tests_;
    if (tests_ == 0) return;
    any_ = name;
    if (ignoring_.empty() && !UsesValue(begin, end)) ignoring_ = name;
  }

  void ReadInstruction(std::size_t place, std::uint8_t opcode) override {
    if (opcode != kCall) return Operands(opcode);
    const std::uint64_t callee = Number();
    if (callee == test_) ++tests_;
    if (callee == longjmp_) longjmps_.push_back(place);
  }

  // Whether the value of a jump is live after the test, other than for passing the jump on.
  bool UsesValue(std::size_t begin, std::size_t end) {
    calls_.functions[test_] = calls_.functions[function_] = UnwindRole::kUnwinds;
    FunctionCode code = ReadFunctionCode(context_, function_, begin, end);
    calls_.functions[function_] = UnwindRole::kNone;
    std::vector<std::pair<std::uint32_t, std::uint32_t>> values;  // resume points and locals
    std::uint32_t tested = 0;
    for (std::size_t i = 1; i < code.instructions.size(); ++i) {
      const Instruction& instruction = code.instructions[i];
      if (instruction.opcode == kResumePoint) tested = instruction.operand;
      if (tested == 0 || std::ranges::count(longjmps_, instruction.origin) == 0) continue;
      Instruction& value = code.instructions[i - 1];
      if (value.opcode == kLocalGet) values.emplace_back(tested, value.operand);
      value.opcode = kNop;
      tested = 0;
    }
    const std::vector<LocalSet> live = LiveLocals(code);
    return std::ranges::any_of(
        values, [&live](const auto& value) { return live[value.first].Contains(value.second); });
  }

  const Symbols& symbols_;
  const std::vector<std::string>& libraries_;
  const std::uint64_t test_;
  const std::optional<std::uint64_t> longjmp_;
  UnwindingCalls calls_;
  CodeContext context_;

  // Of the present function.
  std::size_t tests_ = 0;
  std::vector<std::size_t> longjmps_;

  bool jumps_ = false;
  std::string_view any_;
  std::string_view ignoring_;
};

}  // namespace

std::string FindCollector(std::string_view module, const Symbols& symbols,
                          const std::vector<std::string>& libraries) {
  for (const auto& [function, sign] : kCollectorSigns) {
    if (symbols.FindFunction(function)) return sign;
  }
  if (symbols.FindFunction("getcontext") && !symbols.FindFunction("__call_entry")) {
    return "it calls getcontext and never switches contexts";
  }
  const std::optional<std::uint64_t> test = symbols.FindFunction("__wasm_setjmp_test");
  if (!test) return {};
  const std::string_view function = SetjmpFinder(module, symbols, libraries, *test).Run();
  return function.empty() ? "" : std::string(function) + " calls setjmp only to save registers";
}

}  // namespace backtab
