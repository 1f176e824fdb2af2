#include "common_symbols.h"

#include <algorithm>
#include <charconv>
#include <cstddef>

#include "../rewrite/call_records.h"
#include "ir_text.h"

namespace backtab {
namespace {

struct IrLayout {
  std::size_t size = 0;
  std::size_t alignment = 1;
};

std::size_t RoundedUp(std::size_t size, std::size_t alignment) {
  return (size + alignment - 1) / alignment * alignment;
}

std::size_t LeadingNumber(std::string_view text) {
  std::size_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

// The layout of the type with which `text` begins.
IrLayout LayoutOfType(std::string_view text, std::string_view module) {
  if (text.starts_with('%')) {
    const std::string start =
        "\n" + std::string(text.substr(0, text.find_first_of(" ]>"))) + " = type ";
    const std::size_t place = module.find(start);
    if (place == std::string_view::npos) return {};
    return LayoutOfType(module.substr(place + start.size()), module);
  }
  if (const bool is_packed = text.starts_with("<{ "); is_packed || text.starts_with("{ ")) {
    IrLayout layout;
    for (const std::string_view type : SplitOperands(text.substr(text.find(' ') + 1))) {
      const IrLayout member = LayoutOfType(type, module);
      const std::size_t alignment = is_packed ? 1 : member.alignment;
      layout = {RoundedUp(layout.size, alignment) + member.size,
                std::max(layout.alignment, alignment)};
    }
    return {RoundedUp(layout.size, layout.alignment), layout.alignment};
  }
  if (text.starts_with('[') || text.starts_with('<')) {
    const IrLayout element = LayoutOfType(text.substr(text.find(" x ") + 3), module);
    return {LeadingNumber(text.substr(1)) * element.size, element.alignment};
  }
  std::size_t size = 4;
  if (text.starts_with('i')) size = std::max<std::size_t>(LeadingNumber(text.substr(1)) / 8, 1);
  if (text.starts_with("double")) size = 8;
  if (text.starts_with("fp128")) size = 16;
  return {size, size};
}

}  // namespace

std::string WithoutCommonSymbols(std::string_view module) {
  constexpr std::string_view kCommon = " = common ";
  constexpr std::string_view kGlobal = " global ";
  std::string result;
  std::string records;
  for (std::string_view text = module; !text.empty();) {
    const std::string_view line = TakeTextLine(text);
    const std::string_view name = line.substr(0, line.find(' '));
    if (!line.starts_with('@') || !line.substr(name.size()).starts_with(kCommon)) {
      result.append(line).append("\n");
      continue;
    }
    const std::string_view type = line.substr(line.find(kGlobal) + kGlobal.size());
    records += CallRecords::OfCommonSymbol(name.substr(1), LayoutOfType(type, module).size);
    result.append(name).append(" = weak ").append(line.substr(name.size() + kCommon.size()));
    result += '\n';
  }
  return result + CustomSectionInIr(CallRecords::kSection, records, 1);
}

}  // namespace backtab
