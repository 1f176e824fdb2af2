#include "dynamic_calls.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "module_editor.h"
#include "module_writer.h"

namespace backtab {
namespace {

class DynamicCallWriter : ModuleEditor {
 public:
  DynamicCallWriter(std::string_view module, std::uint64_t placeholder)
      : ModuleEditor(module), placeholder_(placeholder) {}

  std::optional<std::string> Run() {
    if (!Open() || !Seek(kElements)) return std::nullopt;
    List([&] { ReadElements(); });
    if (!understood_) return std::nullopt;
    dispatcher_ = AddFunction("dynamic_call", {{kI32, kI32, kI32}, {kI32}}, Body());
    if (!ReadFunctions()) return std::nullopt;
    return Write();
  }

 private:
  enum Parameter : std::uint8_t { kPointer, kArguments, kResult };

  // Reads a segment as the linker writes them.
  void ReadElements() {
    if (Number() != 0 || Byte() != kI32Constant) understood_ = false;
    std::uint64_t pointer = Number();
    if (Byte() != kEnd || pointer > module_.size()) understood_ = false;
    List([&] {
      const std::uint64_t function = Number();
      if (function >= function_types().size()) understood_ = false;
      if (!understood_) return;
      if (pointer >= cases_.size()) cases_.resize(pointer + 1);
      cases_[pointer++] = CaseOf(function_types()[function]);
    });
  }

  // Returns 0 for a type that C does not have.
  std::size_t CaseOf(std::uint64_t type) {
    const auto is_number = [](char value) { return value >= kF64; };
    if (type >= types().size()) return 0;
    const auto& [parameters, results] = types()[type];
    if (results.size() > 1 || !std::ranges::all_of(parameters + results, is_number)) return 0;
    const auto index = static_cast<std::size_t>(std::ranges::find(called_, type) - called_.begin());
    if (index == called_.size()) called_.push_back(type);
    return index + 1;
  }

  // The loads and the stores of the four types are in the opposite order of the types' codes.
  static void Access(std::string& code, std::uint8_t first_opcode, char type, std::size_t offset) {
    AppendBytes(code, {static_cast<std::uint8_t>(first_opcode + kI32 - type), 0});
    AppendNumber(code, offset);
  }

  // Leaves the block whose depth is the pointer's case.
  void AppendSwitch(std::string& code) const {
    constexpr std::size_t kLargestTable = 50'000;  // V8 refuses more than 65,520 labels
    for (std::size_t first = 0; first < cases_.size(); first += kLargestTable) {
      const std::size_t count = std::min(kLargestTable, cases_.size() - first);
      AppendBytes(code, {kBlock, kNoResult, kLocalGet, kPointer});
      AppendConstant(code, static_cast<std::int32_t>(first));
      AppendBytes(code, {kI32Subtract});
      AppendInstruction(code, kBranchTable, count);
      for (std::size_t i = 0; i < count; ++i) AppendNumber(code, cases_[first + i] + 1);
      AppendBytes(code, {0, kEnd});
    }
  }

  std::string Body() const {
    std::string code = {0};
    for (std::size_t i = 0; i <= called_.size(); ++i) AppendBytes(code, {kBlock, kNoResult});
    AppendSwitch(code);
    AppendBytes(code, {kEnd, kI32Constant, 0, kReturn});
    for (const std::uint64_t type : called_) {
      const auto& [parameters, results] = types()[type];
      AppendBytes(code, {kEnd});
      if (!results.empty()) AppendBytes(code, {kLocalGet, kResult});
      for (std::size_t i = 0; i < parameters.size(); ++i) {
        AppendBytes(code, {kLocalGet, kArguments});
        Access(code, kFirstLoadOpcode, parameters[i], i * sizeof(std::uint64_t));
      }
      AppendBytes(code, {kLocalGet, kPointer});
      AppendInstruction(code, kCallIndirect, type);
      AppendBytes(code, {0});
      if (!results.empty()) Access(code, kFirstStoreOpcode, results[0], 0);
      AppendBytes(code, {kI32Constant, 1, kReturn});
    }
    AppendBytes(code, {kEnd});
    return code;
  }

  void ReadInstruction(std::size_t place, std::uint8_t opcode) override {
    if (opcode != kCall && opcode != kReturnCall) return Operands(opcode);
    if (Number() != placeholder_) return;
    std::string call;
    AppendInstruction(call, opcode, dispatcher_, position_ - place - 1);
    Replace(place, call);
  }

  const std::uint64_t placeholder_;
  std::uint64_t dispatcher_ = 0;
  std::vector<std::uint64_t> called_;  // type indices, by their case less one
  std::vector<std::size_t> cases_;     // by function pointer
};

}  // namespace

std::optional<std::string> WithDynamicCalls(std::string_view module, const Symbols& symbols) {
  const std::optional<std::uint64_t> placeholder = symbols.FindFunction("__backtab_dynamic_call");
  if (!placeholder) return std::nullopt;
  return DynamicCallWriter(module, *placeholder).Run();
}

}  // namespace backtab
