#include "common_initializers.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <string_view>
#include <utility>

#include "../rewrite/call_records.h"
#include "archives.h"
#include "jobs.h"
#include "link_step.h"
#include "object_file.h"
#include "placement.h"
#include "system.h"

namespace backtab {
namespace {

using VariableNames = std::set<std::string>;

// The common symbols that are zero in the linked program.
VariableNames ZeroedCommonSymbols(const std::vector<std::string>& arguments) {
  const std::string module = ReadFile(LinkerOption(arguments, "-o")).value_or("");
  const CallRecords records(module);
  if (records.common_symbols().empty()) return {};
  const std::string map = ReadFile(LinkerOption(arguments, "-Map")).value_or("");
  constexpr std::string_view kZeroed = ":(.bss.";
  VariableNames names;
  for (std::size_t at = 0; (at = map.find(kZeroed, at)) != std::string::npos;) {
    at += kZeroed.size();
    std::string name = map.substr(at, map.find(')', at) - at);
    if (records.common_symbols().contains(name)) names.insert(std::move(name));
  }
  return names;
}

// Removes the variables that `object` initializes from `names`; returns whether there were any.
bool TakeInitialized(VariableNames& names, std::string_view object, const std::string& directory,
                     const LinkerRunner& link) {
  const auto is_named = [&](const auto& name) { return object.find(name) != std::string::npos; };
  std::string compiled;
  if (IsBitcode(object) && std::ranges::any_of(names, is_named)) {
    const std::string path = directory + "/bitcode";
    if (WriteFile(path, object) && link({"-r", path, "-o", path + ".o"}) == 0)
      compiled = ReadFile(path + ".o").value_or("");
    object = compiled;
  }
  const std::size_t count = names.size();
  const ObjectFile file = ReadObject(object).value_or(ObjectFile());
  for (const ObjectSymbol& symbol : file.symbols) {
    if (symbol.kind == ObjectSymbol::kDataSymbol && symbol.IsDefinition() &&
        (symbol.flags & ObjectSymbol::kWeak) == 0) {
      names.erase(symbol.name);
    }
  }
  return names.size() < count;
}

// Whether the linker takes only the members that it needs.
bool IsSearched(const LinkerInput& input) {
  return !input.is_whole && ReadFile(input.path).value_or("").starts_with("!<");
}

}  // namespace

bool AddCommonInitializers(std::vector<std::string>& arguments,
                           const std::vector<std::string>& libraries, const std::string& directory,
                           const LinkerRunner& link) {
  VariableNames zeroed = ZeroedCommonSymbols(arguments);
  if (zeroed.empty()) return false;
  const std::vector<LinkerInput> inputs = LinkerInputs(arguments, libraries);
  for (const LinkerInput& input : inputs) {
    if (IsSearched(input)) continue;
    ForEachMember(input.path, ReadFile, [&](std::string_view object) {
      TakeInitialized(zeroed, object, directory, link);
    });
  }
  // As in GNU ld, an archive is not searched for the variables of later files.
  VariableNames wanted;
  std::size_t added = 0;
  for (const LinkerInput& input : inputs) {
    ForEachMember(input.path, ReadFile, [&](std::string_view object) {
      const CallRecords records(object);
      for (const auto& [name, size] : records.common_symbols())
        wanted.insert(zeroed.extract(std::string(name)));
    });
    if (!IsSearched(input)) continue;
    ForEachMember(input.path, ReadFile, [&](std::string_view object) {
      if (!TakeInitialized(wanted, object, directory, link)) return;
      const std::string path =
          directory + "/" + BaseName(input.path) + "-" + std::to_string(arguments.size()) + ".o";
      // The linker reports a file that could not be written.
      WriteFile(path, object);
      arguments.insert(arguments.begin() + static_cast<std::ptrdiff_t>(input.argument + added++),
                       path);
    });
  }
  return added > 0;
}

}  // namespace backtab
