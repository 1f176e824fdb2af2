#include "large_functions.h"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <set>
#include <string_view>

#include "single_entry_loops.h"
#include "system.h"

namespace backtab {
namespace {

// LLVM's own pass takes about a second for a loop of this many blocks.
constexpr std::size_t kManyBlocks = 1500;
constexpr std::size_t kManyJumps = 500;

std::string_view TakeTextLine(std::string_view& text) {
  const std::string_view line = text.substr(0, text.find('\n'));
  text.remove_prefix(std::min(line.size() + 1, text.size()));
  return line;
}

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

// The module is the first document of LLVM's YAML, indented by two spaces.
std::string ModuleInYaml(std::string_view yaml) {
  std::string module;
  TakeTextLine(yaml);
  while (yaml.starts_with("  ")) module.append(TakeTextLine(yaml).substr(2)).append("\n");
  return module;
}

bool HasLargeFunction(std::string_view module) {
  for (std::size_t at = 0; (at = module.find("\ndefine ", at)) != std::string_view::npos; ++at) {
    // An empty line precedes each block.
    if (CountOf(module.substr(at, module.find("\n}\n", at) - at), "\n\n") >= kManyBlocks)
      return true;
  }
  return false;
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

int RunInSteps(const Job& job, const std::string& directory,
               const std::function<int(const Job&)>& run) {
  // Such a job ends with "-o OUTPUT -x LANGUAGE SOURCE".
  const std::size_t size = job.size();
  if (size < 7 || job[size - 5] != "-o" || job[size - 3] != "-x" ||
      std::ranges::count(job, "-emit-obj") == 0 || !MayHaveLargeFunctions(job)) {
    return run(job);
  }
  const std::string path = directory + "/module.ll";
  Job first = job;
  first[size - 4] = path;
  first.insert(first.end(), {"-mllvm", "-stop-after=indirectbr-expand"});
  if (const int status = run(first); status != 0) return status;

  std::string module = ModuleInYaml(ReadFile(path).value_or(""));
  Job second;
  for (std::size_t i = 0; i < size - 2; ++i) {
    if (job[i] == "-mlink-bitcode-file" || job[i] == "-dependency-file" || job[i] == "-MT") {
      ++i;
    } else if (job[i] != "-discard-value-names") {
      second.push_back(job[i]);
    }
  }
  second.insert(second.end(),
                {"ir", path, "-disable-llvm-passes", "-mllvm", "-start-after=indirectbr-expand"});
  if (std::optional<std::string> repaired =
          HasLargeFunction(module) ? WithSingleEntryLoops(module) : std::nullopt) {
    module = std::move(*repaired);
    // Duplicating a loop's header, or merging the ends of blocks, would add entries again.
    second.insert(second.end(), {"-mllvm", "-wasm-disable-fix-irreducible-control-flow-pass",
                                 "-mllvm", "-disable-early-taildup", "-mllvm",
                                 "-disable-tail-duplicate", "-mllvm", "-disable-branch-fold"});
  }
  return WriteFile(path, module) ? run(second) : run(job);
}

}  // namespace backtab
