#include "call_records.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "text.h"

namespace backtab {
namespace {

// The C library's variadic functions that old programs call, with their fixed parameters.
constexpr std::pair<std::string_view, std::size_t> kVariadicInLibrary[] = {
    {"asprintf", 2}, {"dprintf", 2}, {"err", 2},      {"errx", 2},    {"execl", 2},  {"execle", 2},
    {"execlp", 2},   {"fcntl", 2},   {"fprintf", 2},  {"fscanf", 2},  {"ioctl", 2},  {"open", 2},
    {"openat", 3},   {"prctl", 1},   {"printf", 1},   {"scanf", 1},   {"semctl", 3}, {"sscanf", 2},
    {"sprintf", 2},  {"syslog", 2},  {"snprintf", 3}, {"syscall", 1}, {"warn", 1},   {"warnx", 1},
};

}  // namespace

std::string CallRecords::OfVariadicFunction(std::string_view name, std::size_t parameters) {
  return "variadic " + std::string(name) + " " + std::to_string(parameters) + "\n";
}

std::string CallRecords::OfCall(std::string_view name, std::size_t arguments,
                                std::string_view source) {
  return "call " + std::string(name) + " " + std::to_string(arguments) + " " +
         std::string(TakeUntil(source, '\n')) + "\n";
}

std::string CallRecords::OfCommonSymbol(std::string_view name, std::size_t size) {
  return "common " + std::string(name) + " " + std::to_string(size) + "\n";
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
      continue;
    }
    Record& record = (kind == "call" ? calls_ : variadic_)[name];
    if (count > record.count) record = {count, line};
  }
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
    if (call == calls_.end()) continue;
    std::optional<std::size_t> fixed;
    if (const auto own = variadic_.find(origin.symbol); own != variadic_.end())
      fixed = own->second.count;
    for (const auto& [name, count] : kVariadicInLibrary) {
      for (const std::string& library : libraries) {
        if (name == origin.symbol && origin.file.starts_with(library)) fixed = count;
      }
    }
    if (fixed && call->second.count > *fixed) {
      return std::string(call->second.source) + " calls the variadic function " +
             std::string(origin.symbol) +
             " without a prototype, which passes wrong arguments in WebAssembly; declare it, for "
             "example with CPPFLAGS='-include FILE'";
    }
  }
  return "";
}

std::string CallRecords::ModuleWithoutRecords() const {
  return std::string(module_.substr(0, section_.start)).append(module_.substr(section_.end));
}

}  // namespace backtab
