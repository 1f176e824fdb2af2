#include "stub_names.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <utility>

#include "call_records.h"
#include "module_editor.h"
#include "module_writer.h"

namespace backtab {
namespace {

// release/dist/trapping-calls.ts looks for the same names.
bool IsNameOfStub(std::string_view name) {
  return name.starts_with("signature_mismatch:") || name.starts_with(kThunkPrefix) ||
         name == "undefined_stub" || name.find("_bitcast_invalid") != std::string_view::npos;
}

class UsedFunctions : ModuleEditor {
 public:
  explicit UsedFunctions(std::string_view module) : ModuleEditor(module) {
    if (!Open()) return;
    for (const TableEntry& entry : ReadTableEntries()) used_.insert(entry.function);
    ReadFunctions();
  }

  bool MayContain(std::uint64_t function) const { return !understood_ || used_.contains(function); }

 private:
  void ReadInstruction(std::size_t /*place*/, std::uint8_t opcode) override {
    if (opcode != kCall && opcode != kReturnCall) return Operands(opcode);
    used_.insert(Number());
  }

  std::set<std::uint64_t> used_;
};

class NameFilter : ModuleReader {
 public:
  using Predicate = std::function<bool(std::uint64_t function, std::string_view name)>;

  // With `strips`, the names of all that is not a function are removed too.
  NameFilter(std::string_view module, bool strips, Predicate keeps)
      : ModuleReader(module), strips_(strips), keeps_(std::move(keeps)) {}

  std::optional<std::string> Run() {
    if (!ReadModule() || result_.empty()) return std::nullopt;
    return std::move(result_);
  }

 private:
  void ReadSection(const Section& section) override {
    if (section.id != kCustom || Text() != "name") return;
    const std::string header(module_.substr(section.begin, position_ - section.begin));
    std::string subsections;
    while (understood_ && position_ < section.end) {
      const std::uint8_t id = Byte();
      const std::string contents = id == kFunctionNames ? FunctionNames() : std::string(Text());
      if (contents.empty() || (strips_ && id != kFunctionNames)) continue;
      AppendBytes(subsections, {id});
      AppendText(subsections, contents);
    }
    result_ = module_.substr(0, section.start);
    if (!subsections.empty()) {
      AppendBytes(result_, {kCustom});
      AppendText(result_, header + subsections);
    }
    result_ += module_.substr(section.end);
  }

  // Returns "" if none is left.
  std::string FunctionNames() {
    Number();  // the size
    std::string names;
    std::uint64_t count = 0;
    List([&] {
      const std::uint64_t function = Number();
      const std::string_view name = Text();
      if (!keeps_(function, name)) return;
      ++count;
      AppendNumber(names, function);
      AppendText(names, name);
    });
    std::string contents;
    if (count > 0) AppendNumber(contents, count);
    return contents + names;
  }

  const bool strips_;
  const Predicate keeps_;
  std::string result_;
};

}  // namespace

std::optional<std::string> WithoutNamesOfUnusedStubs(std::string_view module) {
  std::optional<UsedFunctions> used;
  const auto keeps = [&](std::uint64_t function, std::string_view name) {
    if (!IsNameOfStub(name)) return true;
    if (!used) used.emplace(module);
    return used->MayContain(function);
  };
  return NameFilter(module, false, keeps).Run();
}

std::optional<std::string> WithOnlyNamesOfStubs(std::string_view module) {
  const auto keeps = [](std::uint64_t, std::string_view name) { return IsNameOfStub(name); };
  return NameFilter(module, true, keeps).Run();
}

}  // namespace backtab
