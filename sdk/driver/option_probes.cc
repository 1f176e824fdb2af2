#include "option_probes.h"

#include <algorithm>
#include <cctype>
#include <string_view>

#include "ir_text.h"
#include "system.h"

namespace backtab {
namespace {

bool ListsWord(const std::string& list, const std::string& word) {
  return (' ' + list + ' ').find(' ' + word + ' ') != std::string::npos;
}

// False also for what CMake, Meson and the build wrappers add to a check.
bool MayBeProbed(const std::string& argument) {
  return (argument.starts_with("-W") || argument.starts_with("-f") ||
          argument.starts_with("-std=c") || argument == "-pthread") &&
         !ListsWord(
             "-Werror -fPIE -fcolor-diagnostics -fmismatched-calls -fno-crash-diagnostics "
             "-Wno-deprecated-non-prototype -Wl,--no-fatal-warnings",
             argument);
}

// Whether compiling the source can test nothing but options. One that includes headers or calls
// intrinsics finds out the truth by itself.
bool IsEmptyProgram(const std::string& path) {
  const std::optional<std::string> source = ReadFile(path);
  if (!source) return false;
  constexpr std::string_view kBetweenWords = " \t\r\n(){}[]*,;";
  for (std::size_t at = source->find_first_not_of(kBetweenWords); at != std::string::npos;) {
    std::size_t end = source->find_first_of(kBetweenWords, at);
    const std::string word = source->substr(at, end - at);
    if (word == "#define" || word == "/") {
      // Autoconf begins with lines of macros and comments.
      end = source->find('\n', at);
    } else if (!ListsWord("0 argc argv char extern i int main return void", word)) {
      return false;
    }
    at = source->find_first_not_of(kBetweenWords, end);
  }
  return true;
}

// Whether a check's title has the option, or its first letters as a word: HAVE_SSE42 for -msse4.2.
bool TitleNamesOption(std::string title, const std::string& option) {
  if (ListsWord(title, option)) return true;
  for (char& c : title)
    c = std::isalpha(static_cast<unsigned char>(c)) != 0 ? static_cast<char>(c | 32) : ' ';
  const std::string name = option.substr(2, option.find_first_of("0123456789-=", 2) - 2);
  return option.starts_with("-m") && !name.empty() &&
         (ListsWord(title, name) || ListsWord(title, 'm' + name));
}

// A check runs beside a file that sets the project's own options.
std::string OptionsOfCmakeProject() {
  const std::string file = ReadFile("CMakeLists.txt").value_or("");
  std::string options;
  for (std::string_view rest = file; !rest.empty();) {
    const std::string_view line = TakeTextLine(rest);
    if (line.starts_with("set(CMAKE_")) options += line;
  }
  std::ranges::replace(options, '"', ' ');
  return options;
}

// Autoconf logs each command before it runs it. The first of a language has only the user's
// options.
std::string FirstLoggedCommand(const std::string& log, const std::string& source) {
  const std::size_t end = log.find(' ' + source + ' ');
  if (end == std::string::npos) return "";
  const std::size_t start = log.rfind('\n', end) + 1;
  return log.substr(start, end - start);
}

std::string TitleOfRunningCheck(const std::string& log) {
  const std::size_t start = log.rfind(": checking ");
  if (start == std::string::npos || log.find(": result: ", start) != std::string::npos) return "";
  return log.substr(start, log.find('\n', start) - start);
}

Probing ProbingIf(bool condition) { return condition ? Probing::kYes : Probing::kNo; }

}  // namespace

Probing ProbesOption(const std::vector<std::string>& arguments, std::size_t index) {
  const std::string& option = arguments[index];
  const auto at = arguments.begin() + static_cast<std::ptrdiff_t>(index);
  const auto count = [&](std::string_view word) { return std::ranges::count(arguments, word); };
  const auto mentions = [&](std::string_view part) {
    return std::ranges::any_of(
        arguments, [&](const std::string& word) { return word.find(part) != std::string::npos; });
  };
  // Whether the command has had the option more often than `given` has it.
  const auto is_beyond = [&](std::string_view given) {
    auto times = std::count(arguments.begin(), at + 1, option);
    while (!given.empty()) times -= TakeUntil(given, ' ') == option ? 1 : 0;
    return times > 0;
  };
  // The list of macros is a true answer.
  if (count("-dM") > 0) return Probing::kNo;

  std::string source;
  std::string macros;
  bool has_library = false;
  for (const std::string& argument : arguments) {
    if (argument.starts_with("-D")) macros += argument.substr(2) + ' ';
    if (argument.starts_with("-l") && argument != option) has_library = true;
    if (argument.starts_with('-')) continue;
    if (ListsWord("c cc cpp cxx", argument.substr(argument.rfind('.') + 1))) source = argument;
  }
  if (mentions("cmTC_")) {
    if (source.empty() || !is_beyond(OptionsOfCmakeProject())) return Probing::kNo;
    // CMake defines the result's name, and puts the option in question last.
    return ProbingIf(
        TitleNamesOption(macros, option) ||
        (std::none_of(at + 1, arguments.end(), MayBeProbed) && IsEmptyProgram(source)));
  }
  if (mentions("meson-private")) {
    // This separates the project's options from the check's. Those for linking come last, though.
    const bool is_added =
        std::count(arguments.begin(), at, "-Werror=implicit-function-declaration") > 0;
    return ProbingIf(is_added && !has_library && !mentions("--fatal-warnings") &&
                     IsEmptyProgram(source));
  }
  if (source.starts_with("conftest.")) {
    const std::string log = ReadFile("config.log").value_or("");
    const std::string first = FirstLoggedCommand(log, source);
    if (first.empty()) return Probing::kPerhaps;
    if (!is_beyond(first)) return Probing::kNo;
    const std::string title = TitleOfRunningCheck(log);
    if (TitleNamesOption(title, option)) return Probing::kYes;
    // A script may add an option for good, and then ask about other options or about headers.
    if (title.find(" -") == std::string::npos && IsEmptyProgram(source)) return Probing::kYes;
    return title.empty() || MayBeProbed(option) ? Probing::kPerhaps : Probing::kNo;
  }
  const bool is_of_other_script =
      !EnvironmentVariable("BACKTAB_PROBES").empty() &&
      is_beyond(EnvironmentVariable("CFLAGS") + ' ' + EnvironmentVariable("CXXFLAGS"));
  // A makefile's $(shell …) compiles nothing, or its standard input.
  const bool is_of_makefile =
      source.empty() && (count("/dev/null") > 0 || (count("-") > 0 && count("-E") > 0));
  return is_of_other_script || is_of_makefile ? Probing::kPerhaps : Probing::kNo;
}

bool ProbesAnyOption(const std::vector<std::string>& arguments) {
  for (std::size_t index = 0; index < arguments.size(); ++index) {
    if (MayBeProbed(arguments[index]) && ProbesOption(arguments, index) != Probing::kNo)
      return true;
  }
  return false;
}

}  // namespace backtab
