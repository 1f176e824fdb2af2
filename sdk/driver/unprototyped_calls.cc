#include "unprototyped_calls.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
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

bool IsCallWithFixedArguments(const FunctionInLine& call) {
  return !call.before.ends_with("...) ");
}

bool IsScalarOfWasm(std::string_view type) {
  return std::ranges::count(
             std::array{"void", "ptr", "i1", "i8", "i16", "i32", "i64", "float", "double"}, type) >
         0;
}

// The parameters for a call's arguments. Nothing if one is not a plain number or pointer.
std::optional<std::string> ParametersFor(const std::vector<std::string_view>& arguments) {
  std::string list;
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const std::string_view type = arguments[i].substr(0, arguments[i].find(' '));
    if (!IsScalarOfWasm(type) && type != "fp128" && type != "i128") return std::nullopt;
    list.append(i == 0 ? "" : ", ").append(type).append(" %a" + std::to_string(i));
  }
  return list;
}

// Adds the definition of the call's thunk, and returns its name. Empty if a type is unusual.
std::string AddThunk(const FunctionInLine& call, std::set<std::string>& thunks) {
  const std::string_view head = call.before.substr(0, call.before.size() - 1);
  const std::string result(head.substr(head.rfind(' ') + 1));
  const std::optional<std::string> list = ParametersFor(call.operands);
  if (!IsScalarOfWasm(result) || !list) return "";
  std::string name = std::string(kThunkPrefix).append(call.name) + "." + result;
  for (std::string_view argument : call.operands) name.append(".").append(TakeUntil(argument, ' '));
  // The empty assembly keeps the call indirect, so that neither LLVM nor wasm-ld compares types.
  const bool is_void = result == "void";
  std::string text =
      "define linkonce hidden " + result + " @" + name + "(" + *list + ") noinline {\n";
  text.append(R"(  %f = call ptr asm "", "=r,0"(ptr @)").append(call.name).append(")\n");
  text += (is_void ? "  call " : "  %r = call ") + result + " %f(" + *list + ")\n";
  thunks.insert(text + "  ret " + result + (is_void ? "\n}\n" : " %r\n}\n"));
  return name;
}

}  // namespace

ModuleCalls FindCalls(std::string_view module) {
  ModuleCalls found;
  CallRecords::Unit unit;
  std::map<std::string_view, std::vector<std::string_view>> longest;
  std::map<std::string_view, bool> declared;  // whether with "...", as one without a prototype is
  for (std::string_view text = module; !text.empty();) {
    const std::string_view line = TakeTextLine(text);
    if (!line.starts_with("  ") && !line.starts_with("de")) continue;
    const FunctionInLine function = FindFunctionIn(line);
    const auto& [before, name, operands] = function;
    if (name.empty() || name.starts_with("llvm.") || name.starts_with("_Z")) continue;
    const bool has_dots = !operands.empty() && operands.back() == "...";
    if (line.starts_with("declare ")) {
      declared[name] = has_dots;
    } else if (line.starts_with("define internal ")) {
      unit.locals.push_back(name);
      if (has_dots) unit.variadic_locals.push_back(name);
    } else if (line.starts_with("define ")) {
      unit.globals.push_back(name);
      if (has_dots)
        found.variadic_records += CallRecords::OfVariadicFunction(name, operands.size() - 1);
    } else {
      const bool is_fixed = IsCallWithFixedArguments(function);
      const Convention convention = is_fixed ? Convention::kFixed : Convention::kVariadic;
      if (unit.calls.try_emplace(name, convention).first->second != convention)
        unit.calls[name] = Convention::kUnknown;
      if (is_fixed && operands.size() > longest[name].size()) longest[name] = operands;
    }
  }
  std::erase_if(unit.calls, [&](const auto& call) { return !declared.contains(call.first); });
  for (const auto& [name, arguments] : longest) {
    if (arguments.empty() || !declared[name]) continue;
    // LLVM has to see the calls of these.
    if (name == "setjmp" || name == "_setjmp" || name == "longjmp") continue;
    found.unprototyped[name] = arguments;
    unit.calls.erase(name);
  }
  found.unit_records = CallRecords::OfUnit(unit);
  return found;
}

std::string WithThunks(std::string_view module, const ModuleCalls& calls) {
  std::string result;
  std::set<std::string> thunks;
  for (std::string_view text = module; !text.empty();) {
    std::string_view line = TakeTextLine(text);
    const FunctionInLine call = FindFunctionIn(line);
    const auto longest = calls.unprototyped.find(call.name);
    const bool is_unprototyped = longest != calls.unprototyped.end();
    // With -flto, wasm-ld does compare the declared type, and makes the pointer null if it differs.
    if (is_unprototyped && line.starts_with("declare ") && call.operands.size() == 1) {
      if (const std::optional<std::string> list = ParametersFor(longest->second)) {
        result.append(call.before).append("@").append(call.name).append("(" + *list + ")\n");
        continue;
      }
    }
    const bool needs_thunk =
        is_unprototyped && line.starts_with("  ") && IsCallWithFixedArguments(call);
    if (const std::string thunk = needs_thunk ? AddThunk(call, thunks) : ""; !thunk.empty()) {
      result.append(call.before).append("@").append(thunk);
      line.remove_prefix(call.before.size() + 1 + call.name.size());
    }
    result.append(line).append("\n");
  }
  for (const std::string& thunk : thunks) result += thunk;
  return result;
}

}  // namespace backtab
