#include "named_sections.h"

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <string_view>

#include "ir_text.h"

namespace backtab {
namespace {

constexpr std::string_view kSectionOfVariable = ", section \"";

bool DefinesSectionEntry(std::string_view line) {
  const std::size_t at = line.starts_with('@') ? line.rfind(kSectionOfVariable) : line.npos;
  // The text may also be the end of a string.
  if (at == line.npos || std::ranges::count(line.substr(0, at), '"') % 2 != 0) return false;
  const std::string_view kind = line.substr(FirstToken(line).size());
  if (kind.starts_with(" = extern") || kind.starts_with(" = available_externally ")) return false;
  line.remove_prefix(at + kSectionOfVariable.size());
  // Only a section whose name is an identifier gets the two symbols. LLVM looks after its own.
  return !line.starts_with("__llvm") &&
         std::ranges::all_of(TakeUntil(line, '"'), [](unsigned char letter) {
           return letter == '_' || std::isalnum(letter) != 0;
         });
}

}  // namespace

std::string WithSectionEntriesKept(std::string module) {
  if (!Mentions(module, kSectionOfVariable)) return module;
  std::string result;
  std::string list;
  std::size_t count = 0;
  const auto keep = [&](std::string_view operand) {
    list.append(count++ == 0 ? "" : ", ").append(operand);
  };
  for (std::string_view text = module; !text.empty();) {
    const std::string_view line = TakeTextLine(text);
    if (line.starts_with("@llvm.used = ")) {
      std::ranges::for_each(SplitOperands(line.substr(line.find("] [") + 3)), keep);
      continue;
    }
    if (DefinesSectionEntry(line)) keep(std::string("ptr ").append(FirstToken(line)));
    result.append(line).append("\n");
  }
  if (count == 0) return module;
  return result + "@llvm.used = appending global [" + std::to_string(count) + " x ptr] [" + list +
         "], section \"llvm.metadata\"\n";
}

}  // namespace backtab
