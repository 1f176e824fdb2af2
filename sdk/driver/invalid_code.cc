#include "invalid_code.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <iterator>
#include <optional>
#include <set>

#include "../rewrite/call_records.h"
#include "../rewrite/function_check.h"
#include "../rewrite/link_map.h"
#include "../rewrite/module_writer.h"
#include "../rewrite/short_names.h"
#include "../rewrite/text.h"
#include "archives.h"
#include "object_file.h"
#include "system.h"

namespace backtab {
namespace {

// Thin LTO gives static functions a suffix, and the back end renames a `main` without parameters.
std::string_view NameBeforeBackEnd(std::string_view name) {
  name = name.substr(0, std::min(name.find(" (.llvm."), name.find(".llvm.")));
  return name == "__original_main" ? "main" : name;
}

std::vector<ObjectSymbol> DefinedFunctions(std::string_view object) {
  std::vector<ObjectSymbol> symbols = ReadObject(object).value_or(ObjectFile()).symbols;
  std::erase_if(symbols, [](const ObjectSymbol& symbol) {
    return symbol.kind != ObjectSymbol::kFunctionSymbol || symbol.IsReference();
  });
  return symbols;
}

// Finds the source of an object that has clang's debug information for one unit. The first two
// strings of that are the compiler's version and the unit's name.
class UnitNameReader : ModuleReader {
 public:
  explicit UnitNameReader(std::string_view object) : ModuleReader(object) {}

  std::string_view Run() {
    ReadModule();
    const bool is_clang = TakeUntil(strings_, '\0').find("clang version") != std::string_view::npos;
    return is_clang && has_one_unit_ ? TakeUntil(strings_, '\0') : "";
  }

 private:
  void ReadSection(const Section& section) override {
    const std::string_view name = section.id == kCustom ? Text() : "";
    if (name == ".debug_str") strings_ = module_.substr(position_, section.end - position_);
    if (name != ".debug_info") return;
    std::size_t length = 0;
    for (int shift = 0; shift < 32; shift += 8) length |= std::size_t{Byte()} << shift;
    has_one_unit_ = position_ + length == section.end;
  }

  std::string_view strings_;
  bool has_one_unit_ = false;
};

// `file` is an object or an archive, in which several members may have a function of that name.
std::string SourceInDebugInformation(const std::string& file, std::string_view symbol) {
  std::vector<std::string> sources;
  ForEachMember(file, ReadFile, [&](std::string_view object) {
    if (std::ranges::count(DefinedFunctions(object), symbol, &ObjectSymbol::name) > 0)
      sources.emplace_back(UnitNameReader(object).Run());
  });
  return sources.size() == 1 ? sources[0] : "";
}

// The first quoted string of a line of IR.
std::string QuotedInIr(std::string_view line) {
  TakeUntil(line, '"');
  std::string_view rest = TakeUntil(line, '"');
  std::string text(TakeUntil(rest, '\\'));
  while (!rest.empty()) {
    std::uint8_t byte = '\\';
    const std::size_t length = rest[0] == '\\' || rest.size() < 2 ? 1 : 2;
    const std::string_view digits = rest.substr(0, length);
    std::from_chars(digits.data(), digits.data() + digits.size(), byte, 16);
    rest.remove_prefix(length);
    text.append(1, static_cast<char>(byte)).append(TakeUntil(rest, '\\'));
  }
  return text;
}

// Link-time optimization merges its inputs, and adds suffixes to names. Static functions of several
// sources may have the same name; of an inline function, the linker takes the first copy.
std::string SourcesInBitcode(std::string_view symbol, const LinkInputs& inputs) {
  const std::string name(NameBeforeBackEnd(TakeUntil(symbol, '.')));
  const std::string bitcode = inputs.temporary + "/input.bc";
  const std::string text = inputs.temporary + "/input.ll";
  std::string sources;
  bool is_inline = false;
  const auto search = [&](std::string_view object) {
    if (is_inline || !IsBitcode(object) || object.find(name) == std::string_view::npos ||
        !WriteFile(bitcode, object) ||
        Run({inputs.clang, "-cc1", "-triple", "wasm32-unknown-wasip2", "-emit-llvm",
             "-disable-llvm-passes", "-o", text, "-x", "ir", bitcode},
            inputs.temporary + "/messages") != 0) {
      return;
    }
    const std::string module = ReadFile(text).value_or("");
    std::string source;
    for (std::string_view rest = module; !rest.empty();) {
      std::string_view line = TakeUntil(rest, '\n');
      if (line.starts_with("source_filename = ")) source = QuotedInIr(line);
      if (!line.starts_with("define ") || line.starts_with("define available_")) continue;
      const std::string_view attributes = TakeUntil(line, '@');
      if (line.starts_with('"')) line.remove_prefix(1);
      if (line.substr(0, line.find_first_of(".(\"")) != name) continue;
      is_inline = attributes.find("_odr ") != std::string_view::npos;
      sources += (sources.empty() ? "" : " or ") + source;
      return;
    }
  };
  for (const std::string& file : inputs.files) ForEachMember(file, ReadFile, search);
  return sources;
}

// Returns the object if its source cannot be known.
std::string SourceOfFunction(const Origin& origin, std::string_view module,
                             const LinkInputs& inputs) {
  const std::string object(origin.file);
  if (inputs.sources.contains(object)) return inputs.sources.at(object);
  std::string source(CallRecords(module).SourceOfInvalid(origin.symbol));
  if (!source.empty()) return source;
  const std::string file = object.ends_with(')') ? object.substr(0, object.rfind('(')) : object;
  if (IsFile(file)) source = SourceInDebugInformation(file, origin.symbol);
  if (source.empty() && object.find("lto.") != std::string::npos)
    source = SourcesInBitcode(origin.symbol, inputs);
  return source.empty() ? object : source;
}

}  // namespace

void RecordInvalidFunctions(const std::string& object, const std::string& source) {
  if (!IsFile(object)) return;
  std::string bytes = ReadFile(object).value_or("");
  std::set<std::string> places;
  for (const auto& [reason, function] : CheckModule(bytes)) {
    if (!function) continue;
    std::string place;
    AppendNumber(place, function->index);
    places.insert(place);
  }
  if (places.empty()) return;
  std::string records;
  for (const ObjectSymbol& symbol : DefinedFunctions(bytes)) {
    if (places.contains(symbol.place)) records += CallRecords::OfInvalid(symbol.name, source);
  }
  AppendCustomSection(bytes, CallRecords::kSection, records);
  WriteFile(object, bytes);
}

std::string DescribeFault(const ModuleFault& fault, std::string_view remedy,
                          std::string_view module, std::string_view link_map,
                          const LinkInputs& inputs) {
  std::string text = "the linked module";
  if (fault.function) {
    const auto& [index, position, name] = *fault.function;
    text =
        "function " + (name.empty() ? std::to_string(index) : ShortName(NameBeforeBackEnd(name)));
    if (const Origins origins = OriginsInMap(link_map); position < origins.size()) {
      const auto origin = std::next(origins.begin(), static_cast<std::ptrdiff_t>(position));
      text += " of " + SourceOfFunction(origin->second, module, inputs);
    }
  }
  if (fault.reason.starts_with(kExceededLimit)) return text.append(" ").append(fault.reason);
  return text.append(" is not valid WebAssembly (")
      .append(fault.reason)
      .append("); ")
      .append(remedy);
}

}  // namespace backtab
