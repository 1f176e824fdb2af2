#include "header_cache.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <string_view>

#include "../rewrite/text.h"
#include "compile_job.h"
#include "header_dependencies.h"
#include "header_inputs.h"
#include "leading_includes.h"
#include "placement.h"
#include "system.h"

namespace backtab {
namespace {

// A precompiled header takes up to 30 MiB.
constexpr std::uint64_t kHeaderCacheBytes = std::uint64_t{512} << 20;

// The beginnings of the options that rule out the cache.
constexpr auto kOptionsAgainstCache = std::to_array<std::string_view>({
    // These add input, or change how files are found.
    "-include",
    "--include",
    "-imacros",
    "--imacros",
    "-chain-include",
    "-pch-",
    "-preamble-",
    "-fmodule",
    "-fprebuilt-",
    "-ivfs",
    "-vfs",
    "--vfs",
    "-remap-file",
    "-working-directory",
    "-fms-compatibility",
    "-fopenmp",
    "-load",
    "-plugin",
    "-add-plugin",
    "@",
    // clang forgets these, wholly or for the headers, when it loads a precompiled header.
    "-ffp-eval-method",
    "-femit-all-decls",
    "-fkeep-",
    "-debug-info-kind=unused-types",
    // These report on the headers, or have output that cannot be taken back.
    "-H",
    "-MV",
    "--show-includes",
    "-header-include-",
    "-dependency-dot",
    "-module-",
    "-debug-info-macro",
    "-Wsystem-headers",
    "-R",
    "-ftime-",
    "-fdump-",
    "-ast-",
    "-print-",
    "-serialize-diagnostic",
    "-diagnostic-log",
    "-verify",
});

// Options that concern only a job's output, with a value in the next word and without.
constexpr auto kOutputOptionsWithValue = std::to_array<std::string_view>(
    {"-o", "-main-file-name", "-dumpdir", "-dependency-file", "-MT", "-split-dwarf-file",
     "-split-dwarf-output", "-dwarf-debug-flags"});
constexpr auto kOutputOptions = std::to_array<std::string_view>(
    {"-emit-obj", "-emit-llvm-bc", "-MP", "-sys-header-deps", "-v", "-fcolor-diagnostics",
     "-coverage-notes-file", "-coverage-data-file"});

// A precompiled header does not record that -U has removed a macro that clang computes.
bool NamesComputedMacro(std::string_view word) {
  if (word.starts_with("-U")) word.remove_prefix(2);
  return std::ranges::any_of(
      std::array{"__FILE_", "__LINE__", "__COUNTER__", "__INCLUDE_LEVEL__", "__FLT_EVAL_METHOD__",
                 "__has_", "__is_", "__building_module", "_Pragma"},
      [word](const char* start) { return word.starts_with(start); });
}

bool RulesOutCache(const std::string& word) {
  return IsStream(word) || NamesComputedMacro(word) || NamesChangingMacro(word) ||
         word.find('\n') != std::string::npos ||
         std::ranges::any_of(kOptionsAgainstCache,
                             [&](std::string_view start) { return word.starts_with(start); });
}

// The job without its output and its last words, "-x c++ SOURCE".
Job OptionsForHeader(const Job& job) {
  Job options;
  for (std::size_t i = 0; i + 3 < job.size(); ++i) {
    if (std::ranges::count(kOutputOptionsWithValue, job[i]) > 0) {
      ++i;
    } else if (std::ranges::count(kOutputOptions, job[i].substr(0, job[i].find('='))) == 0) {
      options.push_back(job[i]);
    }
  }
  return options;
}

// FNV-1a. std::hash has only 32 bits in the driver's WebAssembly build.
std::string NameOfEntry(std::string_view key) {
  std::uint64_t hash = 0xcbf29ce484222325;
  for (const unsigned char byte : key) hash = (hash ^ byte) * 0x100000001b3;
  return std::to_string(hash);
}

// clang does not notice all damage to a precompiled header.
std::string ChecksumOfEntry(const std::string& entry, std::string_view precompiled,
                            std::string_view inputs) {
  const std::hash<std::string_view> hash;
  return std::to_string(hash(ReadFile(entry + ".h").value_or("")) ^
                        hash(ReadFile(entry + ".d").value_or("")) ^ hash(precompiled) ^
                        hash(inputs));
}

enum class EntryState { kMissing, kUsable, kUnusable };

EntryState CheckEntry(const std::string& entry, const std::string& key) {
  const std::string text = ReadFile(entry + ".inputs").value_or("");
  std::string_view inputs = text;
  const std::string_view checksum = TakeUntil(inputs, '\n');
  if (!inputs.starts_with(key) || !AreStampsCurrent(inputs.substr(key.size())))
    return EntryState::kMissing;
  const std::string precompiled = ReadFile(entry + ".pch").value_or("");
  if (checksum != ChecksumOfEntry(entry, precompiled, inputs)) return EntryState::kMissing;
  return precompiled.empty() ? EntryState::kUnusable : EntryState::kUsable;
}

// Removes the oldest files, including those that killed builds have left.
void TrimHeaderCache(const std::string& cache) {
  std::multimap<std::uint64_t, std::pair<std::string, std::uint64_t>, std::greater<>> files;
  for (std::string path : ListDirectory(cache)) {
    path.insert(0, cache + "/");
    if (const auto status = StatusOfFile(path))
      files.insert({status->changed_ns, {path, status->size}});
  }
  std::uint64_t total = 0;
  for (const auto& [changed_ns, file] : files) {
    total += file.second;
    if (total > kHeaderCacheBytes) Remove(file.first);
  }
}

EntryState MakeEntry(const CachedHeader& header, const std::string& key, Job job,
                     const Configuration& configuration, const std::string& directory,
                     const JobRunner& run) {
  const std::string source = header.entry + ".h";
  const std::string output = directory + "/header.pch";
  const std::string rule = directory + "/header.d";
  const std::string list = directory + "/header-list";
  const std::string messages = directory + "/header-messages";
  // clang appends to the list.
  if (!WriteFileAtomically(source, WithoutHarmlessComments(header.lines)) || !WriteFile(list, ""))
    return EntryState::kMissing;
  const std::optional<FileStatus> start = StatusOfFile(list);
  // Without -fpch-instantiate-templates, templates are still instantiated at the source's end,
  // where they see its overloads and specializations.
  job.insert(job.end(), {"-emit-pch", "-fno-pch-timestamp", "-v", "-sys-header-deps",
                         "-fshow-skipped-includes", "-MT", "header", "-dependency-file", rule,
                         "-header-include-file", list, "-o", output, "-x", "c++-header", source});
  if (run(job, messages) != 0 ||
      !WriteFileAtomically(header.entry + ".d", ReadFile(rule).value_or("")))
    return EntryState::kMissing;
  const HeaderInputs found =
      FindHeaderInputs(ReadFile(messages).value_or(""), ReadFile(list).value_or(""),
                       {configuration.sysroot + "/", configuration.runtime + "/",
                        LinkerOption(job, "-resource-dir") + "/"});
  std::string inputs = key;
  for (const auto& [path, status] : found.files) {
    // clang may have read an earlier version.
    if (!start || (status && !status->is_directory && status->changed_ns >= start->changed_ns))
      return EntryState::kMissing;
    inputs += FileStamp(path, status);
  }
  const std::string precompiled = found.are_standard ? ReadFile(output).value_or("") : "";
  // A killed build leaves its temporary files behind, and this one is large.
  Remove(output);
  const std::string checksum = ChecksumOfEntry(header.entry, precompiled, inputs);
  if (!WriteFileAtomically(header.entry + ".pch", precompiled) ||
      !WriteFileAtomically(header.entry + ".inputs", checksum + "\n" + inputs)) {
    return EntryState::kMissing;
  }
  return precompiled.empty() ? EntryState::kUnusable : EntryState::kUsable;
}

// The start of the C++ file `source` that can be precompiled, or "".
std::string CacheableLines(const std::string& source, const Configuration& configuration) {
  if (IsStream(source) || !IsFile(source)) return "";
  const std::string text = ReadFile(source).value_or("");
  // clang would miss that a module's declaration is not first, and that this macro is deprecated.
  for (const char* words : {"\nmodule", "export module", "ATOMIC_VAR_INIT"}) {
    if (text.find(words) != std::string::npos) return "";
  }
  return std::string(LeadingIncludes(text, [&](const std::string& name) {
    // libc++'s internal headers can leave pragmas open.
    return !name.starts_with("__") && (IsFile(configuration.sysroot + "/include/c++/v1/" + name) ||
                                       IsFile(configuration.sysroot + "/include/" + name) ||
                                       IsFile(configuration.runtime + "/include/" + name));
  }));
}

}  // namespace

std::optional<CachedHeader> ProvideCachedHeader(const Job& job, const Configuration& configuration,
                                                const std::string& cache,
                                                const std::string& directory,
                                                const JobRunner& run) {
  const std::optional<CompileJob> parts = ParseCompileJob(job);
  if (!parts || (parts->action != "-emit-obj" && !parts->WritesObjectForLto()) ||
      parts->language != "c++" || std::ranges::any_of(job, RulesOutCache)) {
    return std::nullopt;
  }
  const std::string lines = CacheableLines(job.back(), configuration);
  const Job options = OptionsForHeader(job);
  const std::string key =
      FileStamp(job[0], StatusOfFile(job[0])) + JobLine(options) + WithoutHarmlessComments(lines);
  // A key with a temporary path would never recur. A key's macros may hold secrets.
  if (lines.empty() || key.find(directory) != std::string::npos || !MakePrivateDirectory(cache))
    return std::nullopt;
  const CachedHeader header = {job.back(), lines, cache + "/" + NameOfEntry(key)};
  EntryState state = CheckEntry(header.entry, key);
  if (state == EntryState::kMissing) {
    state = MakeEntry(header, key, options, configuration, directory, run);
    TrimHeaderCache(cache);
  }
  return state == EntryState::kUsable ? std::optional(header) : std::nullopt;
}

int RunWithCachedHeader(const CachedHeader& header, const Job& step, const std::string& messages,
                        const std::string& directory, const JobRunner& run) {
  if (messages.empty() || std::ranges::search(step, Job{"-x", "c++", header.source}).empty())
    return run(step, messages);
  Job job = step;
  job.insert(job.end(), {"-include-pch", header.entry + ".pch",
                         "-preamble-bytes=" + std::to_string(header.lines.size()) + ",1"});
  const std::string dependencies = LinkerOption(step, "-dependency-file");
  const std::string listed = directory + "/dependencies";
  if (!dependencies.empty()) {
    // This keeps the source first in the list, in clang's own spelling.
    std::string_view source = header.source;
    while (source.starts_with("./")) source.remove_prefix(source.find_first_not_of('/', 1));
    job.insert(job.end(), {"-dependency-file", listed, "-fdepfile-entry=" + std::string(source)});
  }
  const bool failed = run(job, messages) != 0;
  const std::string name = BaseName(header.entry) + ".h";
  // An editor may have saved the source in the meantime.
  if (!failed && ReadFile(header.source).value_or("").starts_with(header.lines) &&
      ReadFile(messages).value_or("").find(name) == std::string::npos) {
    if (dependencies.empty()) return 0;
    std::optional<std::string> own;
    if (std::ranges::count(step, "-sys-header-deps") > 0)
      own = ReadFile(header.entry + ".d").value_or("");
    const auto rules = WithoutCachedHeader(ReadFile(listed).value_or(""), name, own);
    if (rules && WriteFile(dependencies, *rules)) return 0;
  }
  const int status = run(step, messages);
  if (failed && status == 0) Remove(header.entry + ".inputs");
  return status;
}

}  // namespace backtab
