#include "narrow_long.h"

#include <algorithm>
#include <charconv>
#include <initializer_list>
#include <map>
#include <string_view>
#include <utility>

#include "ir_text.h"
#include "system.h"

namespace backtab {
namespace {

using Phrases = std::initializer_list<std::string_view>;

bool HasPhrase(std::string_view text, Phrases phrases) {
  return std::ranges::any_of(
      phrases, [text](auto phrase) { return text.find(phrase) != std::string_view::npos; });
}

bool EqualsPhrase(std::string_view text, Phrases phrases) {
  return std::ranges::count(phrases, text) > 0;
}

bool IsFileOfCheck(std::string_view argument) {
  return BaseName(argument).starts_with("conftest.") ||
         HasPhrase(argument, {"CMakeTmp", "CMakeScratch", "meson-private"});
}

bool ChangesMessageFormat(std::string_view argument) {
  return HasPhrase(argument, {"-fno-diagnostics-show-option", "-fno-diagnostics-show-line-numbers",
                              "-fdiagnostics-format=sarif", "-fdiagnostics-parseable-fixits"}) ||
         (argument.starts_with("-fmessage-length=") && !argument.ends_with("=0"));
}

std::string WithoutColors(std::string_view line) {
  std::string plain;
  bool is_escape = false;
  for (const char c : line) {
    if (!is_escape && c != '\x1b' && c != '\r') plain += c;
    is_escape = c == '\x1b' || (is_escape && c != 'm');
  }
  return plain;
}

struct QuotedType {
  std::string_view name;
  std::string_view canonical;
};

// Takes the next 'NAME' or 'NAME' (aka 'CANONICAL') from a message.
QuotedType TakeQuotedType(std::string_view& text) {
  const auto take = [&text] {
    std::string_view type;
    for (int quote = 0; quote < 2; ++quote) {
      type = text.substr(0, text.find('\''));
      text.remove_prefix(std::min(type.size() + 1, text.size()));
    }
    for (const std::string_view prefix : {"const ", "volatile ", "std::"}) {
      if (type.starts_with(prefix)) type.remove_prefix(prefix.size());
    }
    return type;
  };
  const std::string_view name = take();
  return {name, text.starts_with(" (aka ") ? take() : name};
}

bool IsWiderOnLinux(const QuotedType& type) {
  return EqualsPhrase(type.canonical, {"long", "unsigned long"}) ||
         type.name.ends_with("int_fast16_t") || type.name.ends_with("int_fast32_t");
}

bool IsAboutNarrowLong(std::string_view message) {
  if (HasPhrase(message, {"[-Wshift-sign-overflow"})) return HasPhrase(message, {"'long'"});
  const QuotedType from = TakeQuotedType(message);
  const QuotedType to = TakeQuotedType(message);
  if (HasPhrase(message, {"[-Wsign-conversion"})) {
    // Sizes of objects and distances in them are below 2 GiB.
    return from.canonical == "unsigned int" && !IsWiderOnLinux(from) && to.canonical == "long" &&
           !HasPhrase(to.name, {"size", "diff"});
  }
  // The microseconds of a timeval always fit.
  return IsWiderOnLinux(to) && from.name != "suseconds_t" &&
         (HasPhrase(message, {"[-Wshorten-64-to-32"}) || from.canonical.ends_with("long long"));
}

// Whether clang quotes or underlines source code in this line.
bool IsSourceExcerpt(std::string_view line) {
  const std::size_t bar = line.find_first_not_of(" 0123456789");
  return bar != std::string_view::npos && line[bar] == '|';
}

// Corrects a line such as "3 warnings and 1 error generated.".
std::string WithFewerWarnings(const std::string& summary, int removed) {
  int count = 0;
  std::from_chars(summary.data(), summary.data() + summary.size(), count);
  count -= removed;
  const std::string rest = summary.substr(summary.find(' ', summary.find("warning")));
  if (count > 0)
    return std::to_string(count) + (count > 1 ? " warnings" : " warning") + rest + "\n";
  return rest.starts_with(" and ") ? rest.substr(5) + "\n" : "";
}

class NarrowLongFilter {
 public:
  explicit NarrowLongFilter(const std::vector<std::string>& warnings) : warnings_(warnings) {}

  std::string Filter(std::string_view messages) {
    while (!messages.empty()) AddLine(std::string(TakeTextLine(messages)));
    if (!has_warned_) return kept_;
    return kept_ +
           "note: long and size_t have 32 bits on this target; use int64_t or uint64_t, or hide "
           "these warnings with -Wno-narrow-long\n";
  }

  // clang names an instantiation only in the first message about it.
  bool removed_instantiation() const { return removed_instantiation_; }

 private:
  void AddLine(const std::string& line) {
    const std::string plain = WithoutColors(line);
    if (plain.starts_with("In file included from ")) {
      includes_ += line + "\n";
      return;
    }
    if (IsSourceExcerpt(plain) || plain.starts_with("note: ") || HasPhrase(plain, {": note: "})) {
      if (is_removing_ && HasPhrase(plain, {"instantiation"})) removed_instantiation_ = true;
    } else if (removed_ > 0 && plain.ends_with(" generated.") && HasPhrase(plain, {" warning"})) {
      // The line begins by resetting the color of the previous one.
      if (!kept_.empty()) kept_ += line.substr(0, line.find(plain));
      kept_ += WithFewerWarnings(plain, std::exchange(removed_, 0));
      return;
    } else {
      StartMessage(plain);
    }
    if (!is_removing_) kept_ += includes_ + line + "\n";
    includes_.clear();
  }

  void StartMessage(const std::string& plain) {
    const std::size_t start = plain.find("warning: ");
    const bool is_added =
        start != std::string::npos && std::ranges::any_of(warnings_, [&](const std::string& name) {
          return HasPhrase(plain, {"[-W" + name});
        });
    is_removing_ = is_added && !IsAboutNarrowLong(plain.substr(start));
    has_warned_ = has_warned_ || (is_added && !is_removing_);
    // The search skips the colon of a drive letter.
    std::string& unprinted = unprinted_includes_[plain.substr(0, plain.find(':', 2))];
    if (includes_.empty()) includes_ = unprinted;
    unprinted = is_removing_ ? includes_ : "";
    if (is_removing_) ++removed_;
  }

  const std::vector<std::string>& warnings_;
  std::string kept_;
  // The lines that say how the file of the next message was included.
  std::string includes_;
  // The same by file, from removed messages. clang does not repeat them.
  std::map<std::string, std::string> unprinted_includes_;
  int removed_ = 0;
  bool is_removing_ = false;
  bool has_warned_ = false;
  bool removed_instantiation_ = false;
};

}  // namespace

std::vector<std::string> NarrowLongWarnings(const std::vector<std::string>& arguments) {
  if (!EnvironmentVariable("BACKTAB_PROBES").empty() ||
      EnvironmentVariable("BACKTAB_WARN_NARROW_LONG") == "0") {
    return {};
  }
  std::vector<std::string> warnings = {"shorten-64-to-32", "implicit-int-conversion-on-negation",
                                       "sign-conversion", "shift-sign-overflow"};
  for (std::string_view argument : arguments) {
    if (EqualsPhrase(argument, {"-w", "-E", "-M", "-MM", "-###"}) || IsFileOfCheck(argument) ||
        ChangesMessageFormat(argument)) {
      return {};
    }
    if (!argument.starts_with("-W")) continue;
    for (const std::string_view prefix : {"-W", "error=", "no-"}) {
      if (argument.starts_with(prefix)) argument.remove_prefix(prefix.size());
    }
    if (EqualsPhrase(argument, {"everything", "conversion", "non-gcc"})) return {};
    std::erase(warnings, argument);
    if (argument == "implicit-int-conversion") {
      std::erase(warnings, "shorten-64-to-32");
      std::erase(warnings, "implicit-int-conversion-on-negation");
    }
  }
  return warnings;
}

int RunWithNarrowLongWarnings(const Job& job, const std::vector<std::string>& warnings,
                              const std::string& directory, const JobRunner& run) {
  Job command = job;
  for (const std::string& name : warnings) {
    command.insert(command.end(), {"-W" + name, "-Wno-error=" + name});
  }
  const std::string path = directory + "/warnings";
  const int status = run(command, path);
  NarrowLongFilter filter(warnings);
  const std::string messages = filter.Filter(ReadFile(path).value_or(""));
  const bool has_pipe = std::ranges::any_of(job, [](const std::string& argument) {
    return argument == "-" || HasPhrase(argument, {"/dev/std", "/fd/"});
  });
  if (status != 0 && filter.removed_instantiation() && !has_pipe) return run(job, "");
  PrintError(messages);
  return status;
}

}  // namespace backtab
