#include "call_records.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "text.h"

namespace backtab {
namespace {

// The C library's variadic functions, with their fixed parameters.
constexpr std::pair<std::string_view, std::size_t> kVariadicInLibrary[] = {
    {"asprintf", 2},  {"dprintf", 2},       {"err", 2},      {"errx", 2},     {"execl", 2},
    {"execle", 2},    {"execlp", 2},        {"fcntl", 2},    {"fprintf", 2},  {"fscanf", 2},
    {"ioctl", 2},     {"open", 2},          {"openat", 3},   {"prctl", 1},    {"printf", 1},
    {"scanf", 1},     {"semctl", 3},        {"sscanf", 2},   {"sprintf", 2},  {"syslog", 2},
    {"snprintf", 3},  {"syscall", 1},       {"warn", 1},     {"warnx", 1},    {"clone", 4},
    {"error", 3},     {"error_at_line", 5}, {"fwprintf", 2}, {"fwscanf", 2},  {"makecontext", 3},
    {"mq_open", 2},   {"mremap", 4},        {"ptrace", 1},   {"sem_open", 2}, {"strfmon", 3},
    {"strfmon_l", 4}, {"swprintf", 3},      {"swscanf", 2},  {"ulimit", 1},   {"wprintf", 1},
    {"wscanf", 1},    {"open64", 2},        {"openat64", 3}, {"fcntl64", 2},
};

bool IsOfLibrary(const Origin& function, const std::vector<std::string>& libraries) {
  return std::ranges::any_of(
      libraries, [&](const std::string& library) { return function.file.starts_with(library); });
}

// Zero for a function that is not variadic.
std::size_t FixedParametersInLibrary(std::string_view function) {
  for (const auto& [name, count] : kVariadicInLibrary) {
    if (name == function) return count;
  }
  return 0;
}

// A mangled name has "z" for "...", unless that is the end of a name behind its length.
bool EndsWithEllipsis(std::string_view symbol) {
  if (!symbol.starts_with("_Z") || !symbol.ends_with('z')) return false;
  for (std::size_t length = 1; length < symbol.size(); ++length) {
    if (symbol.substr(0, symbol.size() - length).ends_with(std::to_string(length))) return false;
  }
  return true;
}

}  // namespace

std::string CallRecords::OfVariadicFunction(std::string_view name, std::size_t parameters) {
  return "variadic " + std::string(name) + " " + std::to_string(parameters) + "\n";
}

std::string CallRecords::OfUnit(const Unit& unit) {
  std::string lines = "unit\n";
  for (const std::string_view name : unit.globals) lines.append("global ").append(name) += '\n';
  for (const std::string_view name : unit.locals) lines.append("local ").append(name) += '\n';
  for (const std::string_view name : unit.variadic_locals) {
    lines.append("variadic-local ").append(name) += '\n';
  }
  for (const auto& [name, convention] : unit.calls) {
    if (convention == Convention::kUnknown) continue;
    lines += convention == Convention::kFixed ? "fixed-call " : "variadic-call ";
    lines.append(name) += '\n';
  }
  return lines;
}

std::string CallRecords::OfCommonSymbol(std::string_view name, std::size_t size) {
  return "common " + std::string(name) + " " + std::to_string(size) + "\n";
}

std::string CallRecords::OfInvalid(std::string_view name, std::string_view source) {
  return "invalid " + std::string(name) + " of " + std::string(TakeUntil(source, '\n')) + "\n";
}

CallRecords::CallRecords(std::string_view module) : ModuleReader(module) { ReadModule(); }

void CallRecords::ReadSection(const Section& section) {
  if (section.id != kCustom || Text() != kSection || position_ > section.end) return;
  section_ = section;
  for (std::string_view text = module_.substr(position_, section.end - position_); !text.empty();) {
    std::string_view line = TakeUntil(text, '\n');
    const std::string_view kind = TakeUntil(line, ' ');
    const std::string_view name = TakeUntil(line, ' ');
    const std::string_view digits = TakeUntil(line, ' ');
    std::size_t count = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), count);
    if (kind == "common") {
      if (count > common_.try_emplace(name, count).first->second) truncated_ = name;
    } else if (kind == "invalid") {
      invalid_.emplace(name, line);
    } else if (kind == "variadic") {
      variadic_.emplace(name, count);
    } else if (kind == "call") {
      if (count > calls_[name].count) calls_[name] = {count, line};
    } else if (kind == "unit" || units_.empty()) {
      units_.emplace_back();
    } else if (kind == "global") {
      units_.back().globals.push_back(name);
      globals_.insert(name);
    } else if (kind == "local") {
      units_.back().locals.push_back(name);
    } else if (kind == "variadic-local") {
      units_.back().variadic_locals.push_back(name);
    } else {
      units_.back().calls[name] = kind == "fixed-call" ? Convention::kFixed : Convention::kVariadic;
    }
  }
}

Convention CallRecords::ConventionOf(const Origin& function,
                                     const std::vector<std::string>& libraries) const {
  if (IsOfLibrary(function, libraries))
    return FixedParametersInLibrary(function.symbol) > 0 ? Convention::kVariadic
                                                         : Convention::kUnknown;
  // Modules for dlopen can have different functions of one name.
  const std::size_t all = globals_.count(function.symbol);
  const std::size_t variadic = variadic_.count(function.symbol);
  if (variadic == 0) return all > 0 ? Convention::kFixed : Convention::kUnknown;
  return variadic >= all ? Convention::kVariadic : Convention::kUnknown;
}

std::set<std::uint64_t> CallRecords::VariadicFunctions(
    const Symbols& symbols, const std::vector<std::string>& libraries) const {
  std::set<std::string_view> names;
  for (const Unit& unit : units_)
    names.insert(unit.variadic_locals.begin(), unit.variadic_locals.end());
  std::set<std::uint64_t> functions;
  for (const auto& [function, origin] : symbols.functions()) {
    if (names.contains(origin.symbol) || EndsWithEllipsis(origin.symbol) ||
        ConventionOf(origin, libraries) == Convention::kVariadic) {
      functions.insert(function);
    }
  }
  return functions;
}

std::string CallRecords::FindProblem(const Symbols& symbols,
                                     const std::vector<std::string>& libraries) const {
  if (!truncated_.empty()) {
    return "the variable " + std::string(truncated_) +
           " has definitions of different sizes under -fcommon; link the file with the largest "
           "first, "
           "or declare the others extern";
  }
  if (calls_.empty()) return "";
  for (const auto& [index, origin] : symbols.functions()) {
    const auto call = calls_.find(origin.symbol);
    if (call == calls_.end() || ConventionOf(origin, libraries) != Convention::kVariadic) continue;
    const std::size_t fixed = IsOfLibrary(origin, libraries)
                                  ? FixedParametersInLibrary(origin.symbol)
                                  : variadic_.find(origin.symbol)->second;
    if (call->second.count > fixed) {
      return std::string(call->second.source) + " calls the variadic function " +
             std::string(origin.symbol) +
             " without a prototype, and was compiled by an earlier release; recompile it";
    }
  }
  return "";
}

std::string_view CallRecords::SourceOfInvalid(std::string_view name) const {
  return invalid_.contains(name) ? invalid_.at(name) : "";
}

std::string CallRecords::ModuleWithoutRecords() const {
  return std::string(module_.substr(0, section_.start)).append(module_.substr(section_.end));
}

}  // namespace backtab
