#include "input_order.h"

#include <algorithm>

#include "../rewrite/module_check.h"
#include "../rewrite/symbols.h"
#include "../rewrite/threads.h"
#include "placement.h"
#include "system.h"

namespace backtab {

bool MoveObjectsBeforeArchives(std::vector<std::string>& arguments,
                               const std::vector<std::string>& libraries) {
  const std::string output = LinkerOption(arguments, "-o");
  const auto is_object = [&](const std::string& word) {
    const auto has_it = [&word](const std::string& library) { return word.starts_with(library); };
    return word.ends_with(".o") && word != output && std::ranges::none_of(libraries, has_it);
  };
  const auto first_archive = std::ranges::find_if(arguments, [](const std::string& word) {
    return word.starts_with("-l") || word.ends_with(".a") || word.ends_with(".so");
  });
  if (std::none_of(first_archive, arguments.end(), is_object)) return false;
  const std::string module = ReadFile(output).value_or("");
  const std::string map = ReadFile(LinkerOption(arguments, "-Map")).value_or("");
  // The C library's code is valid only after this pass.
  const std::string whole = WithThreadLocalStorage(module, Symbols(module, map)).value_or(module);
  if (CheckModule(whole).empty()) return false;
  // clang finds a deprecated call in std::stable_partition of libstdc++ 12.
  for (auto place = first_archive, each = first_archive; each != arguments.end(); ++each) {
    if (is_object(*each)) place = std::rotate(place, each, each + 1);
  }
  return true;
}

}  // namespace backtab
