#include "unprototyped_calls.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <vector>

#include "../rewrite/call_records.h"
#include "ir_text.h"

namespace backtab {
namespace {

// A function in a definition, a declaration or a direct call.
struct FunctionInLine {
  std::string_view before;  // the line up to the "@"
  std::string_view name;    // empty if the line has no such function
  std::vector<std::string_view> operands;
};

FunctionInLine FindFunctionIn(std::string_view line) {
  const std::size_t at = line.find(" @");
  if (at == std::string_view::npos) return {};
  const std::size_t end = line.find_first_of("(\", ", at + 2);
  if (end == std::string_view::npos || line[end] != '(') return {};
  return {line.substr(0, at + 1), line.substr(at + 2, end - at - 2),
          SplitOperands(line.substr(end + 1))};
}

// The parameters for a call's arguments. Empty if one is not a plain number or pointer.
std::string ParametersFor(const std::vector<std::string_view>& arguments) {
  std::string parameters;
  for (const std::string_view argument : arguments) {
    const std::string_view type = argument.substr(0, argument.find(' '));
    if (type != "i32" && type != "i64" && type != "ptr" && type != "double") return "";
    parameters.append(parameters.empty() ? "" : ", ").append(type);
  }
  return parameters;
}

}  // namespace

bool MayDefineVariadicFunction(std::string_view source) {
  return std::ranges::any_of(
      std::vector{"va_start", "VA_START", "va_list"},
      [source](const char* word) { return source.find(word) != std::string_view::npos; });
}

std::string WithRecordedCalls(std::string_view module, std::string_view file) {
  // By function: the arguments of the call that has the most. A call with "(...)" has a prototype.
  std::map<std::string_view, std::vector<std::string_view>> longest;
  for (std::string_view text = module; !text.empty();) {
    const std::string_view line = TakeTextLine(text);
    if (!line.starts_with("  ")) continue;
    auto [before, name, arguments] = FindFunctionIn(line);
    if (!before.ends_with("...) ") && arguments.size() > longest[name].size())
      longest[name] = std::move(arguments);
  }

  std::string result;
  std::string records;
  for (std::string_view text = module; !text.empty();) {
    const std::string_view line = TakeTextLine(text);
    const bool is_declaration = line.starts_with("declare ");
    const auto [before, name, parameters] =
        is_declaration || line.starts_with("define ") ? FindFunctionIn(line) : FunctionInLine();
    std::string replaced;
    if (parameters.empty() || parameters.back() != "...") {
      // It has a prototype, and is not variadic.
    } else if (!is_declaration) {
      if (!before.starts_with("define internal "))
        records += CallRecords::OfVariadicFunction(name, parameters.size() - 1);
    } else if (parameters.size() == 1 && !longest[name].empty()) {
      records += CallRecords::OfCall(name, longest[name].size(), file);
      replaced = ParametersFor(longest[name]);
    }
    if (replaced.empty()) {
      result.append(line).append("\n");
    } else {
      result.append(before).append("@").append(name).append("(" + replaced + ")\n");
    }
  }
  return result + CustomSectionInIr(CallRecords::kSection, records, 0);
}

}  // namespace backtab
