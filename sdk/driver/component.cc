#include "component.h"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "../rewrite/module_reader.h"
#include "../rewrite/module_writer.h"

namespace backtab {
namespace {

constexpr std::string_view kComponentPreamble("\0asm\x0d\0\1\0", 8);
constexpr std::uint8_t kModuleInComponent = 1;
constexpr std::uint8_t kExportsOfComponent = 11;
// The encoder adds to this section of the program what it knows of component types.
constexpr std::string_view kProducers = "producers";

bool IsComponentType(std::string_view name) { return name.starts_with("component-type"); }

// A section with its header, which is what `content` lacks. Custom sections have a name.
struct PlacedSection {
  std::uint8_t id = kCustom;
  std::string_view whole;
  std::string_view content;
  std::string_view name;
};

class SectionReader : ModuleReader {
 public:
  explicit SectionReader(std::string_view binary) : ModuleReader(binary) {}

  // None when the module or component is damaged.
  std::vector<PlacedSection> Run() {
    position_ = kComponentPreamble.size();
    ReadSections();
    if (!understood_) sections_.clear();
    return std::move(sections_);
  }

 private:
  void ReadSection(const Section& section) override {
    PlacedSection& placed = sections_.emplace_back();
    placed.id = section.id;
    placed.whole = module_.substr(section.start, section.end - section.start);
    placed.content = module_.substr(section.begin, section.end - section.begin);
    if (section.id == kCustom) placed.name = Text();
  }

  std::vector<PlacedSection> sections_;
};

class InterfaceReader : ModuleReader {
 public:
  explicit InterfaceReader(std::string_view module) : ModuleReader(module) {}

  std::optional<std::string> Run() {
    if (!ReadModule() || exports_.count == 0) return std::nullopt;
    return Module() + customs_;
  }

 private:
  enum Kind : std::uint8_t { kFunction, kTable, kMemory, kGlobal };

  struct Items {
    std::uint64_t count = 0;
    std::string bytes;
  };

  void ReadSection(const Section& section) override {
    if (section.id == kTypes) KeepTypes();
    if (section.id == kImports) KeepImports();
    if (section.id == kFunctions) {
      List([&] { functions_.push_back(Number()); });
    }
    if (section.id == kGlobals) KeepGlobals();
    if (section.id == kExports) KeepExports();
    if (section.id == kCustom) {
      const std::string_view name = Text();
      if (IsComponentType(name) || name == kProducers) {
        customs_ += module_.substr(section.start, section.end - section.start);
      }
    }
  }

  void KeepTypes() {
    List([&] {
      const std::size_t start = position_;
      FunctionType();
      types_.push_back(module_.substr(start, position_ - start));
    });
  }

  void KeepImports() {
    List([&] {
      const std::size_t start = position_;
      Text();
      Text();
      if (Byte() != kFunction) understood_ = false;
      if (!understood_) return;
      imports_.bytes += module_.substr(start, position_ - start);
      AppendType(imports_.bytes, Number());
      ++imports_.count;
    });
  }

  void KeepGlobals() {
    List([&] {
      const std::size_t start = position_;
      Type();
      Byte();
      globals_.push_back(module_.substr(start, position_ - start));
      ReadExpression();
    });
  }

  void KeepExports() {
    List([&] {
      const std::size_t start = position_;
      Text();
      const std::uint8_t kind = Byte();
      if (!understood_) return;
      exports_.bytes += module_.substr(start, position_ - start);
      AppendNumber(exports_.bytes, Keep(kind, Number()));
      ++exports_.count;
    });
  }

  // Takes an exported item over; returns its number among those of its kind.
  std::uint64_t Keep(std::uint8_t kind, std::uint64_t index) {
    if (kind == kFunction && index < imports_.count) return index;
    if (kind == kFunction && index - imports_.count < functions_.size()) {
      AppendType(kept_functions_.bytes, functions_[index - imports_.count]);
      return imports_.count + kept_functions_.count++;
    }
    if (kind == kGlobal && index < globals_.size() && globals_[index][0] == kI32) {
      kept_globals_.bytes.append(globals_[index]).append({kI32Constant, 0, kEnd});
      return kept_globals_.count++;
    }
    // There is one table and one memory.
    if ((kind != kTable && kind != kMemory) || index != 0) understood_ = false;
    return 0;
  }

  void AppendType(std::string& items, std::uint64_t index) {
    if (index >= types_.size()) {
      understood_ = false;
      return;
    }
    const auto known = std::find(kept_types_.begin(), kept_types_.end(), types_[index]);
    AppendNumber(items, static_cast<std::uint64_t>(known - kept_types_.begin()));
    if (known == kept_types_.end()) kept_types_.push_back(types_[index]);
  }

  std::string Module() const {
    Items types{kept_types_.size(), {}};
    for (const std::string_view type : kept_types_) types.bytes += type;
    const Items table{1, {0x70 /* functions */, 0, 0}};
    const Items memory{1, {0, 0}};
    Items bodies{kept_functions_.count, {}};
    for (std::uint64_t i = 0; i < bodies.count; ++i) {
      bodies.bytes.append({3 /* bytes */, 0 /* locals */, kUnreachable, kEnd});
    }
    std::string module(module_.substr(0, kComponentPreamble.size()));
    const auto append = [&module](std::uint8_t id, const Items& list) {
      std::string content;
      AppendNumber(content, list.count);
      content += list.bytes;
      module += static_cast<char>(id);
      AppendNumber(module, content.size());
      module += content;
    };
    append(kTypes, types);
    append(kImports, imports_);
    append(kFunctions, kept_functions_);
    append(kTables, table);
    append(kMemories, memory);
    append(kGlobals, kept_globals_);
    append(kExports, exports_);
    append(kCode, bodies);
    return module;
  }

  std::vector<std::string_view> types_;
  std::vector<std::uint64_t> functions_;
  // Types of values and whether these can change.
  std::vector<std::string_view> globals_;
  std::vector<std::string_view> kept_types_;
  Items imports_, exports_, kept_functions_, kept_globals_;
  std::string customs_;
};

}  // namespace

std::optional<std::string> InterfaceOf(std::string_view module) {
  return InterfaceReader(module).Run();
}

std::optional<std::string> WithModule(std::string_view component, std::string_view module) {
  if (!component.starts_with(kComponentPreamble)) return std::nullopt;
  const std::vector<PlacedSection> around = SectionReader(component).Run();
  const auto placeholder = std::find_if(around.begin(), around.end(), [](const auto& section) {
    return section.id == kModuleInComponent;
  });
  if (placeholder == around.end()) return std::nullopt;

  std::string_view producers;
  for (const PlacedSection& section : SectionReader(placeholder->content).Run()) {
    if (section.name == kProducers) producers = section.whole;
  }
  std::string inside(module.substr(0, kComponentPreamble.size()));
  for (const PlacedSection& section : SectionReader(module).Run()) {
    if (IsComponentType(section.name)) continue;
    inside += section.name == kProducers ? std::exchange(producers, {}) : section.whole;
  }
  inside += producers;

  const auto start = static_cast<std::size_t>(placeholder->whole.data() - component.data());
  std::string result(component.substr(0, start));
  result += static_cast<char>(kModuleInComponent);
  AppendNumber(result, inside.size());
  result += inside;
  result += component.substr(start + placeholder->whole.size());
  return result;
}

bool ExportsNothing(std::string_view component) {
  if (!component.starts_with(kComponentPreamble)) return false;
  const std::vector<PlacedSection> sections = SectionReader(component).Run();
  return std::ranges::count(sections, kExportsOfComponent, &PlacedSection::id) == 0;
}

}  // namespace backtab
