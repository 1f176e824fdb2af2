#include "compile_job.h"

#include <algorithm>
#include <array>
#include <cstddef>

namespace backtab {
namespace {

bool IsActionWithCode(std::string_view word) {
  return word == "-emit-obj" || word == "-S" || word == "-emit-llvm" || word == "-emit-llvm-bc";
}

// An action that the user adds with -Xclang replaces the job's own.
bool IsActionWithoutCode(std::string_view word) {
  constexpr auto kActions = std::to_array<std::string_view>({"-E",
                                                             "-Eonly",
                                                             "-emit-llvm-only",
                                                             "-emit-codegen-only",
                                                             "-fsyntax-only",
                                                             "-analyze",
                                                             "-emit-pch",
                                                             "-verify-pch",
                                                             "-emit-module",
                                                             "-emit-module-interface",
                                                             "-emit-reduced-module-interface",
                                                             "-emit-header-unit",
                                                             "-module-file-info",
                                                             "-emit-interface-stubs",
                                                             "-extract-api",
                                                             "-ast-dump",
                                                             "-ast-dump-all",
                                                             "-ast-print",
                                                             "-ast-list",
                                                             "-dump-tokens",
                                                             "-dump-raw-tokens",
                                                             "-templight-dump",
                                                             "-plugin",
                                                             "-print-supported-cpus"});
  return std::ranges::count(kActions, word.substr(0, word.find('='))) > 0;
}

std::string_view ActionOfJob(const Job& job) {
  std::string_view action;
  for (const std::string& word : job) {
    if (IsActionWithCode(word) || IsActionWithoutCode(word)) action = word;
  }
  return action;
}

bool IsOfCompiler(const Job& job) { return job.size() > 1 && job[1] == "-cc1"; }

}  // namespace

Job CompileJob::ToJob() const {
  Job job = {clang, "-cc1", action};
  job.insert(job.end(), options.begin(), options.end());
  job.insert(job.end(), {"-o", output, "-x", language, input});
  return job;
}

bool CompileJob::Has(std::string_view option) const {
  return std::ranges::count(options, option) > 0;
}

bool CompileJob::HasPrefix(std::string_view prefix) const {
  return std::ranges::any_of(options, [&](const auto& word) { return word.starts_with(prefix); });
}

bool CompileJob::Optimizes() const {
  bool optimizes = false;
  for (const std::string& option : options) {
    if (option.starts_with("-O")) optimizes = option != "-O0";
  }
  return optimizes;
}

void CompileJob::Drop(std::string_view prefix) {
  std::erase_if(options, [&](const std::string& word) { return word.starts_with(prefix); });
}

void CompileJob::DropWithValue(std::string_view option) {
  for (auto at = options.begin(); (at = std::find(at, options.end(), option)) != options.end();)
    at = options.erase(at, at + (at + 1 == options.end() ? 1 : 2));
}

void CompileJob::DropLto() {
  if (WritesObjectForLto()) action = "-emit-obj";
  Drop("-flto");
}

std::optional<CompileJob> ParseCompileJob(const Job& job) {
  if (!IsOfCompiler(job) || !IsActionWithCode(ActionOfJob(job))) return std::nullopt;
  for (std::size_t end = job.size(); end >= 7; --end) {
    if (job[end - 5] != "-o" || job[end - 3] != "-x") continue;
    Job options(job.begin() + 2, job.end());
    const auto files = options.begin() + static_cast<std::ptrdiff_t>(end - 7);
    options.erase(files, files + 5);
    std::erase_if(options, IsActionWithCode);
    return CompileJob{.clang = job[0],
                      .action = std::string(ActionOfJob(job)),
                      .options = std::move(options),
                      .language = job[end - 2],
                      .input = job[end - 1],
                      .output = job[end - 4]};
  }
  return std::nullopt;
}

bool GeneratesNoCode(const Job& job) {
  return !IsOfCompiler(job) || IsActionWithoutCode(ActionOfJob(job));
}

bool IsStream(std::string_view path) {
  return path == "-" || path.starts_with("/dev/std") || path.starts_with("/dev/fd/") ||
         path.starts_with("/proc/");
}

}  // namespace backtab
