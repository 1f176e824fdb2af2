#include "option_probes.h"

#include <algorithm>
#include <string_view>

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

// Autoconf logs each command before it runs it. The first of a language has only the user's
// options.
std::string FirstLoggedCommand(const std::string& source) {
  const std::string log = ReadFile("config.log").value_or("");
  const std::size_t end = log.find(' ' + source + ' ');
  if (end == std::string::npos) return "";
  const std::size_t start = log.rfind('\n', end) + 1;
  return log.substr(start, end - start);
}

}  // namespace

Probing ProbesOption(const std::vector<std::string>& arguments, std::size_t index) {
  const std::string& option = arguments[index];
  const auto count = [&](std::string_view word) { return std::ranges::count(arguments, word); };
  const auto is_beyond = [&](const std::string& given) {
    return !ListsWord(given, option) || count(option) > 1;
  };
  // The list of macros is a true answer.
  if (count("-dM") > 0) return Probing::kNo;

  std::string source;
  bool is_of_cmake_or_meson = false;
  for (const std::string& argument : arguments) {
    if (argument.starts_with('-')) continue;
    if (ListsWord("c cc cpp cxx", argument.substr(argument.rfind('.') + 1))) source = argument;
    for (const std::string_view sign : {"cmTC_", "meson-private"}) {
      if (argument.find(sign) != std::string::npos) is_of_cmake_or_meson = true;
    }
  }
  if (is_of_cmake_or_meson) {
    // They put the option in question after the project's own.
    const auto later = arguments.begin() + static_cast<std::ptrdiff_t>(index) + 1;
    if (std::any_of(later, arguments.end(), MayBeProbed)) return Probing::kNo;
    return IsEmptyProgram(source) ? Probing::kYes : Probing::kNo;
  }
  if (source.starts_with("conftest.")) {
    const std::string first = FirstLoggedCommand(source);
    if (!is_beyond(first)) return Probing::kNo;
    return !first.empty() && IsEmptyProgram(source) ? Probing::kYes : Probing::kPerhaps;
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
