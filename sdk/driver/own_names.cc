#include "own_names.h"

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <string_view>
#include <vector>

#include "compile_job.h"
#include "ir_text.h"
#include "system.h"

namespace backtab {
namespace {

// A program that finds __BEGIN_DECLS may take the other macros of <sys/cdefs.h> for granted.
bool MentionsAssertName(std::string_view messages) {
  return MentionsAny(messages, {"assert_perror", "'__assert'", "(__assert)", "__ASSERT_", "_DECLS",
                                "__THROW", "__P(", "__CONCAT", "__STRING"});
}

constexpr std::string_view kFolderOfGroups = "/include/bits/glibc/";

// `text` begins with the file name of a header in that folder.
std::string OptionOfGroup(std::string_view text) {
  std::string group(TakeUntil(text, '.'));
  for (char& letter : group)
    letter = static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
  return "-DBACKTAB_OWN_" + group;
}

// Appends the options that leave out the additions which `messages` mention. Returns whether any
// of them is new.
bool AddOptionsFor(const Job& job, std::string_view messages, std::vector<std::string>& options) {
  const std::size_t before = options.size();
  const auto add = [&options](const std::string& option) {
    if (std::ranges::count(options, option) == 0) options.push_back(option);
  };
  if (MentionsAssertName(messages)) {
    add("-DBACKTAB_OWN_ASSERT_NAMES");
    add("-Uassert_perror");  // A precompiled header has the macro already.
  }
  for (std::size_t at = 0; (at = messages.find(kFolderOfGroups, at)) != std::string_view::npos;) {
    at += kFolderOfGroups.size();
    add(OptionOfGroup(messages.substr(at)));
  }
  // If a C++ program passes its own function as a value, no message names the other overload's
  // header, so all of them are left out.
  if (options.size() == before &&
      MentionsAny(messages, {"overloaded function", "couldn't infer"})) {
    for (const std::string& argument : job) {
      if (!argument.ends_with("/include")) continue;
      for (const std::string& name : ListDirectory(argument + "/bits/glibc"))
        add(OptionOfGroup(name));
    }
  }
  return options.size() > before;
}

int CountErrors(std::string_view messages) {
  int count = 0;
  while (!messages.empty()) count += Mentions(TakeTextLine(messages), "error: ") ? 1 : 0;
  return count;
}

// The position of the source in one of clang's jobs, which follows "-x LANGUAGE", or 0.
std::size_t PlaceOfSource(const Job& job) {
  if (job.size() < 2 || job[1] != "-cc1") return 0;
  for (std::size_t i = job.size() - 1; i >= 2; --i) {
    if (job[i - 2] == "-x") return i;
  }
  return 0;
}

// Takes the preprocessor's output, and removes the lines that `options` would have left out.
std::string WithoutGroups(std::string_view text, const Job& options) {
  std::string result;
  for (bool is_left_out = false; !text.empty();) {
    const std::string_view line = TakeTextLine(text);
    const bool names_file = line.starts_with("# ") || line.starts_with("#line ");
    if (names_file) {
      const std::size_t at = line.find(kFolderOfGroups);
      is_left_out =
          at != line.npos &&
          std::ranges::count(options, OptionOfGroup(line.substr(at + kFolderOfGroups.size()))) > 0;
    }
    if (names_file || !is_left_out) result.append(line).append("\n");
  }
  return result;
}

// The header from which a precompiled one was made, or "". The preprocessor alone reads that one.
std::string OriginalHeader(const std::string& clang, const std::string& precompiled,
                           const std::string& directory) {
  const std::string list = directory + "/included";
  const std::string empty = directory + "/empty";
  WriteFile(list, "");
  WriteFile(empty, "");
  Run({clang, "-cc1", "-Eonly", "-include-pch", precompiled, "-header-include-file", list, "-x",
       "c", empty},
      directory + "/ignored");
  const std::string text = ReadFile(list).value_or("");
  const std::string header = text.substr(0, text.find('\n'));
  return IsFile(header) ? header : "";
}

// The job with `options`. These have no effect on what is precompiled or preprocessed already.
Job NextAttempt(Job job, const Job& options, const std::string& directory) {
  const auto precompiled = std::ranges::find(job, "-include-pch");
  if (job.end() - precompiled > 1) {
    const std::string header = OriginalHeader(job[0], precompiled[1], directory);
    if (!header.empty()) std::ranges::copy(Job{"-include", header}, precompiled);
  }
  const std::size_t source = PlaceOfSource(job);
  if (job[source - 1].ends_with("cpp-output")) {
    const std::string copy = directory + "/without-groups";
    const auto text = ReadFile(job[source] == "-" ? directory + "/input" : job[source]);
    if (text && WriteFile(copy, WithoutGroups(*text, options))) job[source] = copy;
  }
  // The user's own -D comes later, and wins.
  job.insert(job.begin() + 2, options.begin(), options.end());
  return job;
}

// Like RunWithOwnNames. Sets `chosen` to the options of the attempt that counts.
int RunAttempts(const Job& job, const std::string& messages, const std::string& directory,
                const JobRunner& run, Job& chosen) {
  const std::string& source = job[PlaceOfSource(job)];
  const auto rewind = [&] {
    return source == "-" ? RewindInput(directory + "/input") : !IsStream(source) && IsFile(source);
  };
  if (!rewind()) return run(job, messages);

  const std::string path = messages.empty() ? directory + "/attempt" : messages;
  int status = run(job, path);
  std::string text = ReadFile(path).value_or("");
  std::vector<std::string> options;
  // clang stops after a number of errors, so another attempt may find further names.
  for (std::string last = text; status == 1 && AddOptionsFor(job, last, options) && rewind();) {
    const int next_status = run(NextAttempt(job, options, directory), path);
    last = ReadFile(path).value_or("");
    // If both fail, the wrong guess about the source has added errors of its own.
    if (next_status == 0 || CountErrors(last) < CountErrors(text)) {
      status = next_status;
      text = last;
      chosen = options;
    }
  }
  if (messages.empty() || !WriteFile(path, text)) PrintError(text);
  return status;
}

}  // namespace

int RunWithOwnNames(const Job& job, const std::string& messages, const std::string& directory,
                    const JobRunner& run) {
  // The preprocessor's output cannot be taken back.
  if (PlaceOfSource(job) == 0 || std::ranges::count(job, "-E") > 0) return run(job, messages);
  Job chosen;
  return RunAttempts(job, messages, directory, run, chosen);
}

void PrepareForOwnNames(std::vector<Job>& jobs, const std::string& directory,
                        const JobRunner& run) {
  for (std::size_t i = 0; i + 1 < jobs.size(); ++i) {
    Job& job = jobs[i];
    const std::size_t source = PlaceOfSource(job);
    const std::size_t next = PlaceOfSource(jobs[i + 1]);
    if (source == 0 || next == 0 || !jobs[i + 1][next - 1].ends_with("cpp-output") ||
        std::ranges::count(job, "-E") == 0 || IsStream(job[source]) || !IsFile(job[source])) {
      continue;
    }
    Job check = job;
    std::ranges::replace(check, std::string("-E"), "-fsyntax-only");
    Job chosen;
    RunAttempts(check, directory + "/check", directory, run, chosen);
    job.insert(job.begin() + 2, chosen.begin(), chosen.end());
  }
}

}  // namespace backtab
