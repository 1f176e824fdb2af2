#include "mismatched_calls.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>

#include "call_records.h"
#include "link_map.h"
#include "module_editor.h"
#include "module_writer.h"

namespace backtab {
namespace {

// The file that the map names for what the linker has made itself.
constexpr std::string_view kLinkerFile = "<internal>";

class MismatchedCallWriter : ModuleEditor {
 public:
  MismatchedCallWriter(std::string_view module, const Symbols& symbols)
      : ModuleEditor(module), symbols_(symbols), records_(module) {}

  std::optional<std::string> Run() {
    if (!Open() || !Seek(kExports)) return std::nullopt;
    std::map<std::string_view, std::uint64_t> exported;
    List([&] {
      const std::string_view name = Text();
      const bool is_function = Byte() == 0;
      const std::uint64_t index = Number();
      if (is_function && index < function_types().size()) exported[name] = index;
    });
    for (const auto& [stub, origin] : symbols_.functions()) {
      const auto callee = exported.find(origin.symbol);
      if (origin.file == kLinkerFile && callee != exported.end() && callee->second != stub) {
        Adapt(stub, callee->second, origin.symbol);
      }
    }
    if (adapters_.empty()) return std::nullopt;
    if (Seek(kElements)) List([&] { ReadElements(); });
    if (!understood_ || !ReadFunctions()) return std::nullopt;
    return Write();
  }

 private:
  // Converts the value on top of the stack; returns whether that is possible.
  static bool Convert(std::string& code, char from, char to) {
    constexpr std::uint8_t kI32Wrap = 0xa7;
    constexpr std::uint8_t kI64ExtendSigned = 0xac;
    if (from == to) return true;
    if ((from != kI32 && from != kI64) || (to != kI32 && to != kI64)) return false;
    AppendBytes(code, {to == kI32 ? kI32Wrap : kI64ExtendSigned});
    return true;
  }

  // Returns whether the type has a zero that C could mean.
  static bool AppendZero(std::string& code, char type) {
    if (type < kF64) return false;
    code += static_cast<char>(kI32Constant + (kI32 - type));
    code.append(type == kF64 ? 8 : type == kF32 ? 4 : 1, 0);
    return true;
  }

  void Adapt(std::uint64_t stub, std::uint64_t callee, std::string_view name) {
    const Signature call = SignatureOf(stub);
    const Signature definition = SignatureOf(callee);
    if (call.results.size() > 1 || definition.results.size() > 1) return;
    // It may be variadic, and would take an argument for the address of the others. A recorded
    // call has been checked for that.
    const std::size_t count = definition.parameters.size();
    if (count > 1 && call.parameters.size() > count && definition.parameters.back() == kI32 &&
        !records_.HasCallOf(name)) {
      return;
    }
    std::string code = {0};
    for (std::size_t i = 0; i < definition.parameters.size(); ++i) {
      if (i >= call.parameters.size()) {
        if (!AppendZero(code, definition.parameters[i])) return;
        continue;
      }
      AppendInstruction(code, kLocalGet, i);
      if (!Convert(code, call.parameters[i], definition.parameters[i])) return;
    }
    AppendInstruction(code, kCall, callee);
    if (call.results.empty() || definition.results.empty() ||
        !Convert(code, definition.results[0], call.results[0])) {
      if (!definition.results.empty()) AppendBytes(code, {kDrop});
      if (!call.results.empty() && !AppendZero(code, call.results[0])) return;
    }
    AppendBytes(code, {kEnd});
    adapters_[stub] = AddFunction("adapt:" + std::string(name), call, code);
  }

  // Reads the index of a function, and replaces it if it is a stub's.
  void ReadReference() {
    const std::size_t place = position_;
    const auto adapter = adapters_.find(Number());
    if (adapter == adapters_.end()) return;
    std::string index;
    AppendNumber(index, adapter->second, position_ - place);
    Replace(place, index);
  }

  // Reads a segment as the linker writes them.
  void ReadElements() {
    if (Number() != 0) understood_ = false;
    ReadExpression();
    List([&] { ReadReference(); });
  }

  void ReadInstruction(std::size_t /*place*/, std::uint8_t opcode) override {
    if (opcode != kCall && opcode != kReturnCall) return Operands(opcode);
    ReadReference();
  }

  const Symbols& symbols_;
  const CallRecords records_;
  std::map<std::uint64_t, std::uint64_t> adapters_;  // by stub
};

// A warning has two lines like ">>> defined as (i32) -> void in FILE", in either order.
bool IsProbeOfLibrary(std::string_view warning, const std::vector<std::string>& libraries) {
  return warning.find("defined as () -> ") != std::string_view::npos &&
         std::ranges::any_of(libraries, [warning](const std::string& library) {
           const std::size_t file = warning.find(" in " + library);
           if (file == std::string_view::npos) return false;
           return !warning.substr(warning.rfind(">>> ", file)).starts_with(">>> defined as ()");
         });
}

}  // namespace

std::set<std::string> MismatchedFunctions(std::string_view messages, std::string_view link_map,
                                          const std::vector<std::string>& libraries) {
  constexpr std::string_view kWarning = "function signature mismatch: ";
  std::set<std::string> names;
  for (std::size_t at = 0; (at = messages.find(kWarning, at)) != std::string_view::npos;) {
    at += kWarning.size();
    const std::string_view warning = messages.substr(at, messages.find("\n\n", at) - at);
    const std::string name(warning.substr(0, warning.find('\n')));
    // A name of C++ has been demangled, and includes the types of its parameters.
    if (name.find('(') != std::string::npos || IsProbeOfLibrary(warning, libraries)) continue;
    if (link_map.find(std::string(kLinkerFile) + ":(" + name + ")") != std::string_view::npos) {
      names.insert(name);
    }
  }
  return names;
}

std::optional<std::string> WithMismatchedCalls(std::string_view module, const Symbols& symbols) {
  return MismatchedCallWriter(module, symbols).Run();
}

}  // namespace backtab
