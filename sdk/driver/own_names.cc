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

// Appends the options that leave out the additions which `messages` mention. Returns whether any
// of them is new.
bool AddOptionsFor(std::string_view messages, std::vector<std::string>& options) {
  const std::size_t before = options.size();
  const auto add = [&options](const std::string& option) {
    if (std::ranges::count(options, option) == 0) options.push_back(option);
  };
  if (MentionsAssertName(messages)) {
    add("-DBACKTAB_OWN_ASSERT_NAMES");
    add("-Uassert_perror");  // A precompiled header has the macro already.
  }
  // If a C++ program passes its own function of this usual name as a value, no message names the
  // header of the other overload.
  if (Mentions(messages, "on_exit")) add("-DBACKTAB_OWN_ON_EXIT");
  constexpr std::string_view kFolder = "/include/bits/glibc/";
  for (std::size_t at = 0; (at = messages.find(kFolder, at)) != std::string_view::npos;) {
    at += kFolder.size();
    std::string group(messages.substr(at, messages.find('.', at) - at));
    for (char& letter : group)
      letter = static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
    add("-DBACKTAB_OWN_" + group);
  }
  return options.size() > before;
}

int CountErrors(std::string_view messages) {
  int count = 0;
  while (!messages.empty()) count += Mentions(TakeTextLine(messages), "error: ") ? 1 : 0;
  return count;
}

// The source of one of clang's jobs, which follows "-x LANGUAGE", or "".
std::string SourceOfJob(const Job& job) {
  if (job.size() < 2 || job[1] != "-cc1") return "";
  for (std::size_t i = job.size() - 1; i >= 2; --i) {
    if (job[i - 2] == "-x") return job[i];
  }
  return "";
}

}  // namespace

int RunWithOwnNames(const Job& job, const std::string& messages, const std::string& directory,
                    const JobRunner& run) {
  const std::string source = SourceOfJob(job);
  // The preprocessor's output cannot be taken back.
  if (source.empty() || std::ranges::count(job, "-E") > 0) return run(job, messages);
  const auto rewind = [&] {
    return source == "-" ? RewindInput(directory + "/input") : !IsStream(source) && IsFile(source);
  };
  if (!rewind()) return run(job, messages);

  const std::string path = messages.empty() ? directory + "/attempt" : messages;
  int status = run(job, path);
  std::string text = ReadFile(path).value_or("");
  std::vector<std::string> options;
  // clang stops after a number of errors, so another attempt may find further names.
  for (std::string last = text; status == 1 && AddOptionsFor(last, options) && rewind();) {
    Job next = job;
    // The user's own -D comes later, and wins.
    next.insert(next.begin() + 2, options.begin(), options.end());
    const int next_status = run(next, path);
    last = ReadFile(path).value_or("");
    // If both fail, the wrong guess about the source has added errors of its own.
    if (next_status == 0 || CountErrors(last) < CountErrors(text)) {
      status = next_status;
      text = last;
    }
  }
  if (messages.empty() || !WriteFile(path, text)) PrintError(text);
  return status;
}

}  // namespace backtab
