#include "link_map.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <string>

namespace backtab {
namespace {

std::optional<std::size_t> ParseHexadecimal(std::string_view text) {
  std::size_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value, 16);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value;
}

// Takes the next word off a line.
std::string_view TakeWord(std::string_view& line) {
  line.remove_prefix(std::min(line.find_first_not_of(' '), line.size()));
  const std::string_view word = line.substr(0, line.find(' '));
  line.remove_prefix(word.size());
  return word;
}

// Whether a line of the map is about a part of an object file, as in
// "…/libc.a(fork.o):(fork)"; the lines that follow it name the symbols of that part.
bool IsPart(std::string_view line) {
  return line.ends_with(')') && line.find(":(") != std::string_view::npos;
}

std::string_view LastColumn(std::string_view line) {
  const std::size_t space = line.rfind(' ');
  return space == std::string_view::npos ? line : line.substr(space + 1);
}

}  // namespace

// The map has the columns address, place in the file, size, and what it is: a section, indented
// below it "file:(symbol)", and below that names of the same place.
Origins OriginsInMap(std::string_view link_map) {
  Origins origins;
  std::optional<std::size_t> code;
  while (!link_map.empty()) {
    const std::size_t end = link_map.find('\n');
    std::string_view line = link_map.substr(0, end);
    link_map.remove_prefix(end == std::string_view::npos ? link_map.size() : end + 1);
    TakeWord(line);
    const std::optional<std::size_t> place = ParseHexadecimal(TakeWord(line));
    TakeWord(line);
    if (!place || line.size() < 2) continue;
    if (line[1] != ' ') {
      if (code) break;
      if (line == " CODE") code = place;
      continue;
    }
    if (!code) continue;
    line.remove_prefix(std::min(line.find_first_not_of(' '), line.size()));
    const std::size_t symbol = line.rfind(":(");
    if (symbol == std::string_view::npos || !line.ends_with(')')) continue;
    // Names, which may look the same, come after it.
    origins.try_emplace(*place - *code, Origin{line.substr(0, symbol),
                                               line.substr(symbol + 2, line.size() - symbol - 3)});
  }
  return origins;
}

Segment SegmentInMap(std::string_view link_map, std::string_view name) {
  const std::string ending = " " + std::string(name) + "\n";
  for (std::size_t at = 0; (at = link_map.find(ending, at)) != std::string_view::npos; ++at) {
    std::string_view line = link_map.substr(0, at);
    line.remove_prefix(line.rfind('\n') + 1);
    Segment segment;
    segment.address = ParseHexadecimal(TakeWord(line)).value_or(0);
    TakeWord(line);
    segment.size = ParseHexadecimal(TakeWord(line)).value_or(0);
    // With --no-gc-sections, there is also a "thread-local wrapper routine for" a variable.
    if (TakeWord(line).empty()) return segment;
  }
  return {};
}

std::set<std::string_view> SymbolsOfArchive(std::string_view link_map, std::string_view archive) {
  const std::string member = "/" + std::string(archive) + "(";
  std::set<std::string_view> functions;
  bool in_library = false;
  while (!link_map.empty()) {
    const std::size_t end = link_map.find('\n');
    const std::string_view line = link_map.substr(0, end);
    if (IsPart(line)) {
      in_library = line.find(member) != std::string_view::npos;
    } else if (in_library) {
      functions.insert(LastColumn(line));
    }
    link_map.remove_prefix(end == std::string_view::npos ? link_map.size() : end + 1);
  }
  return functions;
}

std::set<std::string_view> LibraryFunctionsInMap(std::string_view link_map) {
  return SymbolsOfArchive(link_map, "libc.a");
}

bool IsLinkedWithStubs(std::string_view link_map) {
  return link_map.find("/gate/libkernel.a(") != std::string_view::npos;
}

}  // namespace backtab
