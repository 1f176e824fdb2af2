#include "jobs.h"

#include <algorithm>
#include <array>
#include <map>

#include "response_file.h"

namespace backtab {
namespace {

// The length of the job that `text` begins with. A quoted argument may contain line breaks.
std::size_t JobLength(std::string_view text) {
  bool quoted = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\\') {
      ++i;
    } else if (text[i] == '"') {
      quoted = !quoted;
    } else if (text[i] == '\n' && !quoted) {
      return i + 1;
    }
  }
  return text.size();
}

bool DescribesClang(std::string_view line) {
  constexpr std::array<std::string_view, 7> kBeginnings = {
      "Target: ",
      "Thread model: ",
      "InstalledDir: ",
      "Build config: ",
      "Configuration file: ",
      "System configuration file directory: ",
      "User configuration file directory: ",
  };
  // A vendor's name may come first. A diagnostic has a colon before any such words.
  return line.find("clang version ") < line.find(':') ||
         std::ranges::any_of(kBeginnings, [line](auto text) { return line.starts_with(text); });
}

}  // namespace

JobList ParseJobs(std::string_view text, bool verbose) {
  JobList list;
  while (!text.empty()) {
    const bool is_job = text.starts_with(" \"");
    const std::size_t length =
        is_job ? JobLength(text) : std::min(text.find('\n'), text.size() - 1) + 1;
    const std::string_view line = text.substr(0, length);
    text.remove_prefix(length);
    if (is_job) {
      list.jobs.push_back(SplitResponseFile(line));
    } else if (verbose || !(DescribesClang(line) || line.starts_with(" (in-process)"))) {
      list.messages += line;
    }
  }
  return list;
}

void MoveIntermediateFiles(std::vector<Job>& jobs, const std::string& directory) {
  // The argument that names each output so far.
  std::map<std::string, std::string*> outputs;
  for (Job& job : jobs) {
    std::string* own = nullptr;
    for (std::size_t i = 1; i < job.size(); ++i) {
      if (job[i - 1] == "-o") {
        own = &job[i];
      } else if (const auto output = outputs.find(job[i]); output != outputs.end()) {
        job[i] = *output->second = directory + "/" + BaseName(output->first);
      }
    }
    // "-" is standard output here, and standard input elsewhere.
    if (own != nullptr && *own != "-") outputs[*own] = own;
  }
}

std::string JobLine(const Job& job) {
  std::string line;
  for (const std::string& argument : job) {
    std::string word = argument;
    if (line.empty() || word.empty() || word.find_first_of(" \"\\$") != std::string::npos) {
      word = QuoteResponseFile({argument});
      word.pop_back();
    }
    line += " " + word;
  }
  return line + "\n";
}

std::string BaseName(std::string_view path) {
  return std::string(path.substr(path.find_last_of("/\\") + 1));
}

}  // namespace backtab
