// Takes LLVM's textual IR apart. It has one declaration or instruction on each line.

#ifndef BACKTAB_SDK_DRIVER_IR_TEXT_H_
#define BACKTAB_SDK_DRIVER_IR_TEXT_H_

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "../rewrite/text.h"

namespace backtab {

// Removes the first line from `text`, and returns it without its end.
inline std::string_view TakeTextLine(std::string_view& text) { return TakeUntil(text, '\n'); }

inline bool Mentions(std::string_view text, std::string_view part) {
  return text.find(part) != std::string_view::npos;
}

inline bool MentionsAny(std::string_view text, std::initializer_list<std::string_view> parts) {
  return std::ranges::any_of(parts, [&](std::string_view part) { return Mentions(text, part); });
}

// The name, keyword, number, string or other character with which `text` begins.
inline std::string_view FirstToken(std::string_view text) {
  const std::size_t sigil = text.starts_with('%') || text.starts_with('@') ? 1 : 0;
  if (text.substr(sigil).starts_with('"'))
    return text.substr(0, std::min(text.find('"', sigil + 1), text.size()) + 1);
  return text.substr(0, std::max<std::size_t>(text.find_first_of(" \n,\"()[]{}<>"), 1));
}

// The name of an instruction's result, or "".
inline std::string_view DefinedValue(std::string_view instruction) {
  return instruction.starts_with("  %") ? FirstToken(instruction.substr(2)) : "";
}

// A line of a function without its indentation and the name of its result, or "" for other lines.
inline std::string_view InstructionOf(std::string_view line) {
  if (!line.starts_with("  ")) return "";
  const std::string_view value = DefinedValue(line);
  return line.substr(std::min(value.empty() ? 2 : value.size() + 5, line.size()));
}

// `part` lies in `line`.
inline std::string_view BeforePart(std::string_view line, std::string_view part) {
  return line.substr(0, part.data() - line.data());
}

// The name of the function in a definition or a call, which its operands follow in parentheses.
// For other lines, the result is empty and lies at their end.
inline std::string_view FunctionBeforeOperands(std::string_view line) {
  if (!Mentions(line, "(")) return line.substr(line.size());
  for (std::string_view token; !line.empty(); line.remove_prefix(token.size())) {
    token = FirstToken(line);
    if ((token[0] == '@' || token[0] == '%') && line.substr(token.size()).starts_with('('))
      return token;
  }
  return line;
}

// Splits at the commas that are outside of brackets and quotes. It stops at a closing bracket that
// has no opening one.
inline std::vector<std::string_view> SplitOperands(std::string_view text) {
  std::vector<std::string_view> parts;
  int depth = 0;
  bool quoted = false;
  for (std::size_t i = 0, begin = 0; i <= text.size() && depth >= 0; ++i) {
    if (i < text.size() && text[i] == '"') quoted = !quoted;
    if (i < text.size() && !quoted) {
      depth += static_cast<int>(std::string_view("([{<").find(text[i]) != std::string_view::npos);
      depth -= static_cast<int>(std::string_view(")]}>").find(text[i]) != std::string_view::npos);
    }
    if (i == text.size() || depth < 0 || (text[i] == ',' && depth == 0 && !quoted)) {
      if (i > begin) parts.push_back(text.substr(begin, i - begin));
      begin = i + 2;
    }
  }
  return parts;
}

// Replaces text in all groups of attributes.
inline std::string WithAttributeReplaced(std::string_view module, std::string_view old,
                                         std::string_view replacement) {
  std::string result;
  while (!module.empty()) {
    std::string line(TakeTextLine(module));
    const std::size_t at = line.starts_with("attributes #") ? line.find(old) : line.npos;
    if (at != line.npos) line.replace(at, old.size(), replacement);
    result.append(line).append("\n");
  }
  return result;
}

// The attributes of a group such as "#3", without `words`. Each of those has a space at both ends.
inline std::string AttributesWithout(std::string_view module, std::string_view group,
                                     std::initializer_list<std::string_view> words) {
  const std::string head = "\nattributes " + std::string(group) + " = {";
  const std::size_t at = module.find(head);
  if (at == std::string_view::npos) return std::string(" ").append(group);
  module.remove_prefix(at + head.size());
  std::string attributes(TakeTextLine(module));
  attributes.pop_back();
  for (const std::string_view word : words) {
    const std::size_t found = attributes.find(word);
    if (found != std::string::npos) attributes.erase(found, word.size() - 1);
  }
  return attributes;
}

inline std::string AsMetadataString(std::string_view text) {
  constexpr std::string_view kDigits = "0123456789ABCDEF";
  std::string result = "!\"";
  for (const char character : text) {
    const auto byte = static_cast<unsigned char>(character);
    result += {'\\', kDigits[byte / 16], kDigits[byte % 16]};
  }
  return result + '"';
}

// The lines that add `bytes` to a custom section of the object. Each caller has its own `digit`.
inline std::string CustomSectionInIr(std::string_view name, std::string_view bytes, int digit) {
  if (bytes.empty()) return "";
  // No module has this many nodes.
  const std::string node = "!99999999" + std::to_string(digit);
  return "!wasm.custom_sections = !{" + node + "}\n" + node + " = !{" + AsMetadataString(name) +
         ", " + AsMetadataString(bytes) + "}\n";
}

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_IR_TEXT_H_
