#include "syscall_types.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <cstddef>
#include <map>
#include <vector>

#include "ir_text.h"
#include "system.h"

namespace backtab {
namespace {

constexpr std::string_view kSyscallInIr = "@syscall(";

// An answer is a number of 64 bits with these digits, followed by six of its own.
constexpr std::string_view kAnswerMark = "7364019285";

// The lines that call the C library's syscall(), with or without a prototype.
std::vector<std::string_view> SyscallLines(std::string_view module) {
  std::vector<std::string_view> lines;
  if (module.find(kSyscallInIr) == std::string_view::npos) return lines;
  while (!module.empty()) {
    const std::string_view line = TakeTextLine(module);
    if (line.find(kSyscallInIr) == std::string_view::npos) continue;
    if (line.starts_with("  ")) lines.push_back(line);
    if (line.starts_with("define ")) return {};
    if (line.starts_with("declare ") && line.find("...)") == std::string_view::npos) return {};
  }
  return lines;
}

std::vector<std::string_view> SyscallOperands(std::string_view line) {
  return SplitOperands(line.substr(line.find(kSyscallInIr) + kSyscallInIr.size()));
}

// Words, numbers, quoted literals, `->` and single characters.
std::vector<std::string_view> TokensOfC(std::string_view text) {
  const auto at = [&](std::size_t i) {
    return i < text.size() ? static_cast<unsigned char>(text[i]) : '\n';
  };
  const auto in_word = [&](std::size_t i) { return std::isalnum(at(i)) != 0 || at(i) == '_'; };
  std::vector<std::string_view> tokens;
  for (std::size_t begin = 0, end = 1; begin < text.size(); begin = end++) {
    const int first = at(begin);
    if (first == '"' || first == '\'') {
      while (at(end) != first && at(end) != '\n') end += at(end) == '\\' ? 2 : 1;
      ++end;
    } else if (in_word(begin)) {
      while (in_word(end) || (std::isdigit(first) != 0 && at(end) == '\'')) ++end;
    } else if (first == '-' && at(end) == '>') {
      ++end;
    }
    if (std::isspace(first) == 0) tokens.push_back(text.substr(begin, end - begin));
  }
  return tokens;
}

// The arguments that follow the parenthesis at `open`.
std::vector<std::string_view> ArgumentsInC(const std::vector<std::string_view>& tokens,
                                           std::size_t open) {
  std::vector<std::string_view> arguments;
  int depth = 0;
  for (std::size_t i = open + 1, first = i; i < tokens.size() && depth >= 0; ++i) {
    const std::string_view token = tokens[i];
    if (token == "(" || token == "[" || token == "{") ++depth;
    if (token == ")" || token == "]" || token == "}") --depth;
    if (depth < 0 || (depth == 0 && token == ",")) {
      arguments.emplace_back(tokens[first].data(), token.data());
      first = i + 1;
    }
  }
  return arguments;
}

std::string WithExpression(std::string_view pattern, std::string_view expression) {
  std::string text(TakeUntil(pattern, '@'));
  while (!pattern.empty()) text.append(expression).append(TakeUntil(pattern, '@'));
  return text;
}

// A constant expression with the rule of <bits/syscall_overload.h>. The classes 1 and 5 are
// integers and pointers. Only the test for lock-free access accepts an incomplete type.
std::string LongsPointedToBy(std::string_view argument) {
  const std::string pointer = WithExpression(
      "*(__typeof__(__builtin_choose_expr(__builtin_classify_type(@) == 5, (0, @), \"\" + 0)) *)0",
      argument);
  const std::string object =
      WithExpression("*__builtin_choose_expr(__atomic_always_lock_free(2, @), @, \"\")", pointer);
  return WithExpression(
      "(_Generic(@, long: 1, default: 0) + 2 * (sizeof(@) == 8 && __builtin_classify_type(@) != 1)"
      " + 4 * (sizeof(@) == 16 && __alignof__(@) == 4))",
      object);
}

std::string WithSyscallQuestions(std::string source) {
  const std::vector<std::string_view> tokens = TokensOfC(source);
  std::map<std::size_t, std::string, std::greater<>> insertions;
  for (std::size_t i = 1; i + 2 < tokens.size(); ++i) {
    if (tokens[i] != "syscall" || tokens[i - 1] == "." || tokens[i - 1] == "->") continue;
    const std::size_t open = tokens[i - 1] == "(" && tokens[i + 1] == ")" ? i + 2 : i + 1;
    if (tokens[open] != "(") continue;
    const std::vector<std::string_view> arguments = ArgumentsInC(tokens, open);
    if (arguments.size() < 2 || arguments.back().starts_with("...")) continue;
    std::string& answer =
        insertions[arguments.back().data() + arguments.back().size() - source.data()];
    answer.append(", ").append(kAnswerMark).append("000000LL");
    // No call has a time after its fifth argument.
    for (std::size_t n = 0; n < 5 && n + 1 < arguments.size(); ++n)
      answer += " + " + std::to_string(1 << 4 * n) + " * " + LongsPointedToBy(arguments[n + 1]);
  }
  for (const auto& [offset, text] : insertions) source.insert(offset, text);
  return source;
}

// Returns the probe's module, or an empty one. A job ends with "-o OUTPUT -x LANGUAGE SOURCE".
std::string CompileSyscallProbe(const Job& front_end, const std::string& directory,
                                const JobRunner& run) {
  const std::string source = directory + "/probe.i";
  const std::string module = directory + "/probe.ll";
  const std::string messages = directory + "/probe-messages";
  Job preprocess = front_end;
  preprocess[preprocess.size() - 4] = source;
  std::ranges::replace(preprocess, std::string("-emit-llvm"), "-E");
  preprocess.emplace_back("-P");
  if (run(preprocess, messages) != 0) return "";
  if (!WriteFile(source, WithSyscallQuestions(ReadFile(source).value_or("")))) return "";
  constexpr std::array kOfPreprocessor = {"-D", "-include", "-include-pch", "-imacros",
                                          "-dependency-file"};
  Job compile;
  for (std::size_t i = 0; i + 4 < front_end.size(); ++i) {
    if (std::ranges::count(kOfPreprocessor, front_end[i]) > 0) {
      ++i;
    } else {
      compile.push_back(front_end[i]);
    }
  }
  compile.insert(compile.end(), {module, "-w", "-Wno-everything", "-x", "cpp-output", source});
  return run(compile, messages) == 0 ? ReadFile(module).value_or("") : "";
}

// The digits of the answer in a call of the probe. Empty if no argument points to `long`s.
std::string_view SyscallAnswer(std::string_view line) {
  const std::size_t mark = line.rfind(kAnswerMark);
  if (mark == std::string_view::npos) return "";
  const std::string_view digits = line.substr(mark + kAnswerMark.size(), 6);
  return digits == "000000" ? "" : digits;
}

bool PassesPointerToSyscall(std::string_view module) {
  return std::ranges::any_of(SyscallLines(module), [](std::string_view line) {
    return std::ranges::any_of(SyscallOperands(line), [](std::string_view operand) {
      return operand.starts_with("ptr ") && !operand.ends_with(" null");
    });
  });
}

}  // namespace

std::string WithSyscallTypes(std::string module, const Job& front_end, const std::string& directory,
                             const JobRunner& run) {
  const std::string& language = front_end[front_end.size() - 2];
  if ((language != "c" && language != "cpp-output") || !IsFile(front_end.back()) ||
      !PassesPointerToSyscall(module)) {
    return module;
  }
  const std::string probe = CompileSyscallProbe(front_end, directory, run);
  const std::vector<std::string_view> calls = SyscallLines(module);
  const std::vector<std::string_view> answers = SyscallLines(probe);
  if (answers.size() != calls.size()) {
    PrintError(front_end.back() +
               ": warning: cannot find the types of the arguments of syscall(); pass it times only "
               "as struct timespec\n");
    return module;
  }
  std::string edited;
  const char* rest = module.data();
  for (std::size_t i = 0; i < calls.size(); ++i) {
    const std::string_view answer = SyscallAnswer(answers[i]);
    const std::size_t type = calls[i].find(" i32 ");
    const std::size_t callee = calls[i].find("@syscall(i32 ");
    if (answer.empty() || callee == std::string_view::npos || type > callee) continue;
    edited.append(rest, calls[i].data() + type);
    edited.append(" i32 (i32, i32, ...) @__syscall_with_longs(i32 ").append(answer).append(", ");
    rest = calls[i].data() + callee + kSyscallInIr.size();
  }
  if (edited.empty()) return module;
  return edited + rest + "declare i32 @__syscall_with_longs(i32, i32, ...)\n";
}

}  // namespace backtab
