#include "symbols.h"

#include <algorithm>
#include <charconv>
#include <string>

#include "module_reader.h"

namespace backtab {
namespace {

class ImportCounter : ModuleReader {
 public:
  explicit ImportCounter(std::string_view module) : ModuleReader(module) {}

  std::uint64_t Run() {
    ReadModule();
    return function_;
  }

 private:
  void ReadSection(const Section& section) override {
    if (section.id == kImports) ReadImports();
  }
};

}  // namespace

Symbols::Symbols(std::string_view module, std::string_view link_map) : link_map_(link_map) {
  std::uint64_t index = ImportCounter(module).Run();
  for (const auto& [place, origin] : OriginsInMap(link_map)) functions_.emplace(index++, origin);
}

std::optional<std::uint64_t> Symbols::FindFunction(std::string_view name) const {
  for (const auto& [index, origin] : functions_) {
    if (origin.symbol == name) return index;
  }
  return std::nullopt;
}

// Globals are listed before the code, with their index in the first column.
std::optional<std::uint64_t> Symbols::FindGlobal(std::string_view name) const {
  const std::string_view head = link_map_.substr(0, link_map_.find(" CODE\n"));
  const std::size_t found = head.find(" " + std::string(name) + "\n");
  if (found == std::string_view::npos) return std::nullopt;
  std::string_view line = head.substr(0, found);
  line.remove_prefix(line.rfind('\n') + 1);
  line.remove_prefix(std::min(line.find_first_not_of(' '), line.size()));
  std::uint64_t index = 0;
  if (std::from_chars(line.data(), line.data() + line.size(), index, 16).ec != std::errc()) {
    return std::nullopt;
  }
  return index;
}

}  // namespace backtab
