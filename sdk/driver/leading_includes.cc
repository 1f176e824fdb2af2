#include "leading_includes.h"

#include <algorithm>
#include <cctype>

namespace backtab {
namespace {

// Cuts `text` where its lines may stop being what they seem: at a line continuation, which a
// trigraph can also spell, or at a carriage return that ends a line on its own.
std::string_view WithPlainLines(std::string_view text) {
  for (std::size_t i = 0; i + 1 < text.size(); ++i) {
    const auto next = static_cast<unsigned char>(text[i + 1]);
    if ((text[i] == '\\' && std::isspace(next) != 0) || (text[i] == '\r' && next != '\n') ||
        text.substr(i).starts_with("?\?/")) {
      return text.substr(0, i);
    }
  }
  return text;
}

// Skips spaces and comments, and then `word` if it follows.
bool SkipSourceWord(std::string_view& text, std::string_view word) {
  while (true) {
    text.remove_prefix(std::min(text.find_first_not_of(" \t\r"), text.size()));
    if (!text.starts_with("/*")) break;
    const std::size_t end = text.find("*/", 2);
    if (end == std::string_view::npos) return false;
    text.remove_prefix(end + 2);
  }
  if (text.starts_with("//")) text.remove_prefix(std::min(text.find('\n'), text.size()));
  if (!text.starts_with(word)) return false;
  text.remove_prefix(word.size());
  return true;
}

// clang can warn of invalid UTF-8, trigraphs, mistyped Doxygen comments and nested comments.
bool MayWarnOfComment(std::string_view text) {
  if (std::ranges::any_of(text, [](unsigned char c) { return c == 0 || c > 127; })) return true;
  for (const char* part : {"??", "//<", "/*<"}) {
    if (text.find(part) != std::string_view::npos) return true;
  }
  for (std::size_t at = 0; (at = text.find("/*")) != std::string_view::npos;) {
    text.remove_prefix(at + 2);
    if (text.find("/*") < text.find("*/")) return true;
  }
  return false;
}

}  // namespace

std::string_view LeadingIncludes(std::string_view source,
                                 const std::function<bool(const std::string& name)>& accepts) {
  std::string_view rest = WithPlainLines(source);
  if (rest.starts_with("\xEF\xBB\xBF")) rest.remove_prefix(3);
  const auto skip = [&rest](std::string_view word) { return SkipSourceWord(rest, word); };
  std::size_t length = 0;
  while (true) {
    if (skip("\n")) continue;
    if (!skip("#") || !skip("include") || !skip("<")) break;
    const std::string name(rest.substr(0, rest.find_first_of(">\n")));
    rest.remove_prefix(name.size());
    if (!skip(">") || !skip("\n") || !accepts(name)) break;
    length = rest.data() - source.data();
  }
  return source.substr(0, length);
}

std::string WithoutHarmlessComments(std::string_view lines) {
  if (MayWarnOfComment(lines)) return std::string(lines);
  std::string directives;
  LeadingIncludes(lines, [&directives](const std::string& name) {
    directives += "#include <" + name + ">\n";
    return true;
  });
  return directives;
}

}  // namespace backtab
