#include "large_functions.h"

#include <algorithm>
#include <filesystem>
#include <set>

#include "ir_text.h"
#include "system.h"

namespace backtab {
namespace {

// LLVM's own pass takes about a second for a loop of this many blocks.
constexpr std::size_t kManyBlocks = 1500;
// Doing without that pass needs a check of every function's machine code, which takes longer than
// the pass in an amalgamation such as SQLite's.
constexpr std::size_t kBlocksPerFunction = 4;
constexpr std::size_t kManyJumps = 500;
// Both its `goto`s and its blocks. SQLite has about 1,000 of the former, and PHP's dates 10,000.
constexpr std::size_t kHugeScanner = 4000;

std::size_t CountOf(std::string_view text, std::string_view word) {
  std::size_t count = 0;
  for (std::size_t at = 0; (at = text.find(word, at)) != std::string_view::npos; ++at) ++count;
  return count;
}

bool HasManyJumps(const std::filesystem::path& path, const std::vector<std::string>& directories,
                  std::set<std::string>& seen) {
  // A name counts once, so cycles end.
  if (!IsFile(path) || !seen.insert(path.filename()).second) return false;
  const std::string source = ReadFile(path).value_or("");
  if (CountOf(source, "goto") + CountOf(source, "case ") >= kManyJumps) return true;
  bool in_macro = false;
  for (std::string_view text = source; !text.empty();) {
    std::string_view line = TakeTextLine(text);
    if (line.ends_with('\r')) line.remove_suffix(1);
    const bool is_directive = line.starts_with('#');
    if ((in_macro || is_directive) && CountOf(line, "goto") > 0) return true;
    in_macro = line.ends_with('\\');
    const std::size_t quote = is_directive ? line.find('"') : std::string_view::npos;
    if (quote == std::string_view::npos || line.find("include") > quote) continue;
    const std::string_view name = line.substr(quote + 1, line.find('"', quote + 1) - quote - 1);
    if (HasManyJumps(path.parent_path() / name, directories, seen)) return true;
    for (const std::filesystem::path directory : directories) {
      if (HasManyJumps(directory / name, directories, seen)) return true;
    }
  }
  return false;
}

// Calls `visit` with the place of each definition that has at least so many blocks.
template <typename Visit>
void ForEachFunctionOf(std::size_t blocks, std::string_view module, const Visit& visit) {
  for (std::size_t at = 0; (at = module.find("\ndefine ", at)) != std::string_view::npos; ++at) {
    // An empty line precedes each block.
    if (CountOf(module.substr(at, module.find("\n}\n", at) - at), "\n\n") >= blocks) visit(at + 1);
  }
}

// The attributes of a group such as "#3", without those that contradict `optnone`.
std::string UnoptimizedAttributes(std::string_view module, std::string_view group) {
  return "noinline optnone" +
         AttributesWithout(module, group,
                           {" alwaysinline ", " minsize ", " optsize ", " optdebug "});
}

}  // namespace

bool MayHaveLargeFunctions(const std::vector<std::string>& arguments) {
  std::vector<std::string> directories;
  for (std::size_t i = 0; i + 1 < arguments.size(); ++i) {
    if (!arguments[i].starts_with("-I")) continue;
    directories.push_back(arguments[i] == "-I" ? arguments[i + 1] : arguments[i].substr(2));
  }
  std::set<std::string> seen;
  return std::ranges::any_of(arguments, [&](const std::string& argument) {
    const std::string extension = std::filesystem::path(argument).extension();
    return !argument.starts_with('-') &&
           CountOf(" .c .cc .cpp .cxx .c++ .C .i .ii ", " " + extension + " ") > 0 &&
           HasManyJumps(argument, directories, seen);
  });
}

bool HasLargeFunction(std::string_view module) {
  const std::size_t blocks =
      std::max(kManyBlocks, kBlocksPerFunction * CountOf(module, "\ndefine "));
  bool found = false;
  ForEachFunctionOf(blocks, module, [&](std::size_t) { found = true; });
  return found;
}

bool MayBeHugeScanner(std::string_view source) { return CountOf(source, "goto") >= kHugeScanner; }

std::string WithUnoptimizedScanners(std::string_view module) {
  std::string result;
  std::size_t copied = 0;
  ForEachFunctionOf(kHugeScanner, module, [&](std::size_t at) {
    const std::size_t group = module.rfind(" #", module.find('\n', at)) + 1;
    if (group <= at) return;
    const std::size_t end = module.find(' ', group);
    result.append(module.substr(copied, group - copied));
    result += UnoptimizedAttributes(module, module.substr(group, end - group));
    copied = end;
  });
  return result.append(module.substr(copied));
}

}  // namespace backtab
