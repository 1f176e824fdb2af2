#include "object_file.h"

#include <map>
#include <utility>

#include "../rewrite/module_reader.h"
#include "../rewrite/module_writer.h"

namespace backtab {
namespace {

constexpr std::string_view kLinkingSection = "linking";
constexpr std::string_view kNeededSection = "backtab.needed";

enum LinkingSubsection : std::uint8_t { kInitFunctions = 6, kComdats = 7, kSymbolTable = 8 };

// Whether the name of a symbol that is not data follows its index.
bool HasOwnName(const ObjectSymbol& symbol) {
  return symbol.kind != ObjectSymbol::kSectionSymbol &&
         ((symbol.flags & ObjectSymbol::kUndefined) == 0 ||
          (symbol.flags & ObjectSymbol::kExplicitName) != 0);
}

class CustomSectionReader : ModuleReader {
 public:
  CustomSectionReader(std::string_view object, std::string_view name)
      : ModuleReader(object), name_(name) {}

  std::string_view Read() { return ReadModule() ? content_ : ""; }

 private:
  void ReadSection(const Section& section) override {
    if (section.id == kCustom && content_.empty() && Text() == name_)
      content_ = module_.substr(position_, section.end - position_);
  }

  std::string_view name_;
  std::string_view content_;
};

class ObjectReader : ModuleReader {
 public:
  explicit ObjectReader(std::string_view object) : ModuleReader(object) {}

  std::optional<ObjectFile> Read() {
    if (!ReadModule() || linking_.end == 0) return std::nullopt;
    for (const auto& [priority, symbol] : constructors_) {
      if (symbol >= file_.symbols.size()) return std::nullopt;
      file_.constructors.push_back(symbol);
      file_.priorities.push_back(priority);
    }
    return std::move(file_);
  }

  // After Read().
  std::string Replace(std::string_view symbol_table) const {
    std::string linking(version_);
    linking += static_cast<char>(kSymbolTable);
    AppendText(linking, symbol_table);
    std::string object(module_.substr(0, linking_.start));
    AppendCustomSection(object, kLinkingSection, linking + other_subsections_);
    // The mark is the last section.
    return object.append(module_.substr(linking_.end, needed_start_ - linking_.end));
  }

 private:
  void ReadSection(const Section& section) override {
    if (section.id == kImports) List([this] { ReadImport(); });
    if (section.id != kCustom) return;
    const std::string_view name = Text();
    if (name == kLinkingSection) ReadLinking(section);
    if (name == kNeededSection && linking_.end != 0) {
      needed_start_ = section.start;
      std::vector<std::string>& needed = file_.needed.emplace();
      List([&] { needed.emplace_back(Text()); });
    }
  }

  void ReadImport() {
    enum : std::uint8_t { kFunctionImport, kTableImport, kMemoryImport };
    Text();
    const std::string_view name = Text();
    const std::uint8_t kind = Byte();
    if (kind == kFunctionImport) imported_functions_.push_back(name);
    if (kind != kFunctionImport && kind != kMemoryImport) Byte();
    // Limits say whether they have a maximum.
    if (kind == kTableImport || kind == kMemoryImport) Numbers(Byte() & 1);
    Number();
  }

  void ReadLinking(const Section& section) {
    linking_ = section;
    version_ = BytesOfNumbers(1);
    while (understood_ && position_ < section.end) {
      const std::size_t start = position_;
      const std::uint8_t id = Byte();
      const std::size_t size = Text().size();
      const std::size_t end = position_;
      position_ -= size;
      if (id == kSymbolTable) {
        List([this] { ReadSymbol(); });
      } else if (id == kInitFunctions) {
        List([this] {
          const std::uint64_t priority = Number();
          constructors_.emplace(priority, Number());
        });
      } else if (id != kComdats) {
        other_subsections_ += module_.substr(start, end - start);
      }
      position_ = end;
    }
  }

  void ReadSymbol() {
    ObjectSymbol& symbol = file_.symbols.emplace_back();
    symbol.kind = Byte();
    symbol.flags = Number();
    if (symbol.kind == ObjectSymbol::kDataSymbol) {
      symbol.name = Text();
      if ((symbol.flags & ObjectSymbol::kUndefined) == 0) symbol.place = BytesOfNumbers(3);
      return;
    }
    const std::uint64_t index = Number();
    AppendNumber(symbol.place, index);
    if (HasOwnName(symbol)) {
      symbol.name = Text();
    } else if (symbol.kind == ObjectSymbol::kFunctionSymbol && index < imported_functions_.size()) {
      symbol.name = imported_functions_[index];
    }
  }

  std::string_view BytesOfNumbers(int count) {
    const std::size_t start = position_;
    Numbers(count);
    return module_.substr(start, position_ - start);
  }

  ObjectFile file_;
  std::vector<std::string_view> imported_functions_;
  std::multimap<std::uint64_t, std::size_t> constructors_;  // by priority
  Section linking_ = {};
  std::string_view version_;
  std::string other_subsections_;
  std::size_t needed_start_ = module_.size();
};

}  // namespace

void AppendCustomSection(std::string& object, std::string_view name, std::string_view content) {
  std::string section;
  AppendText(section, name);
  object += static_cast<char>(kCustom);
  AppendText(object, section.append(content));
}

std::string_view CustomSectionOf(std::string_view object, std::string_view name) {
  return CustomSectionReader(object, name).Read();
}

std::optional<ObjectFile> ReadObject(std::string_view object) {
  return ObjectReader(object).Read();
}

std::string AsSharedObject(std::string object, const std::vector<std::string>& needed) {
  std::string list;
  AppendNumber(list, needed.size());
  for (const std::string& path : needed) AppendText(list, path);
  AppendCustomSection(object, kNeededSection, list);
  return object;
}

std::string WithSymbols(std::string_view object, const std::vector<ObjectSymbol>& symbols) {
  std::string table;
  AppendNumber(table, symbols.size());
  for (const ObjectSymbol& symbol : symbols) {
    AppendInstruction(table, symbol.kind, symbol.flags);
    const bool is_data = symbol.kind == ObjectSymbol::kDataSymbol;
    if (is_data) AppendText(table, symbol.name);
    table += symbol.place;
    if (!is_data && HasOwnName(symbol)) AppendText(table, symbol.name);
  }
  ObjectReader reader(object);
  reader.Read();
  return reader.Replace(table);
}

}  // namespace backtab
