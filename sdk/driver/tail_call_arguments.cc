#include "tail_call_arguments.h"

#include <cstddef>
#include <vector>

#include "ir_function.h"
#include "ir_text.h"

namespace backtab {
namespace {

constexpr std::string_view kByValue = " byval(";

std::string_view AfterPart(std::string_view line, std::string_view part) {
  return line.substr(part.data() + part.size() - line.data());
}

std::vector<std::string_view> OperandsOfFunction(std::string_view line) {
  const std::string_view rest = AfterPart(line, FunctionBeforeOperands(line));
  return rest.empty() ? std::vector<std::string_view>() : SplitOperands(rest.substr(1));
}

// The value of an operand with `byval`, which follows its type, `align` and other attributes.
std::string PointerOfOperand(std::string_view operand) {
  operand.remove_prefix(operand.find(kByValue) + kByValue.size());
  operand = AfterPart(operand, SplitOperands(operand).back());
  for (std::string_view token; !operand.empty(); operand.remove_prefix(token.size())) {
    token = FirstToken(operand);
    if (token[0] == '%' || token[0] == '@' || token == "getelementptr" || token == "inttoptr" ||
        token == "undef" || token == "poison" || token == "null") {
      break;
    }
  }
  return std::string(operand);
}

// Volatile, because the optimizer knows that a tail call reads none of its caller's parameters.
std::string CopyInIr(const std::string& to, const std::string& from, const std::string& type) {
  return "  call void @llvm.memcpy.p0.p0.i32(ptr " + to + ", ptr " + from +
         ", i32 ptrtoint (ptr getelementptr (" + type + ", ptr null, i32 1) to i32), i1 true)\n";
}

// The arguments may be the caller's parameters in another order, so all are read first. The empty
// assembly hides the callee, whose own `byval` would count too.
std::string CallWithArgumentsInPlace(std::string_view call, std::string_view definition,
                                     const std::string& prefix) {
  const std::vector<std::string_view> parameters = OperandsOfFunction(definition);
  const std::vector<std::string_view> arguments = OperandsOfFunction(call);
  std::string reads;
  std::string writes;
  std::string list;
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    if (i > 0) list += ", ";
    const std::size_t at = arguments[i].find(kByValue);
    if (at == std::string_view::npos) {
      list += arguments[i];
      continue;
    }
    const std::string type(SplitOperands(arguments[i].substr(at + kByValue.size())).front());
    const std::string copy = prefix + "." + std::to_string(i);
    const std::string place = PointerOfOperand(parameters[i]);
    reads.append("  ").append(copy).append(" = alloca ").append(type).append("\n");
    reads += CopyInIr(copy, PointerOfOperand(arguments[i]), type);
    writes += CopyInIr(place, copy, type);
    list += "ptr " + place;
  }
  const std::string_view callee = FunctionBeforeOperands(call);
  const std::string head(BeforePart(call, callee));
  return reads + writes + "  " + prefix + R"( = call ptr asm "", "=r,0"(ptr )" +
         std::string(callee) + ")\n" + head + prefix + "(" + list +
         std::string(AfterPart(call, arguments.back()));
}

// `musttail` needs the same attributes as the caller has. In a definition, they change no code.
void RemoveByValue(std::string& text, std::size_t line) {
  for (std::size_t at = 0; (at = text.find(kByValue, line)) < text.find('\n', line);) {
    const std::string_view rest = std::string_view(text).substr(at + kByValue.size());
    text.erase(at, kByValue.size() + SplitOperands(rest).front().size() + 1);
  }
}

}  // namespace

bool HasTailCallFeature(std::string_view module) { return Mentions(module, "+tail-call"); }

// LLVM's parser declares the intrinsics that are missing.
std::string WithSafeTailCallArguments(std::string_view module) {
  std::string result;
  std::string_view definition;
  std::size_t definition_in_result = 0;
  std::size_t calls = 0;
  while (!module.empty()) {
    const std::string_view line = TakeTextLine(module);
    if (line.starts_with("define ")) {
      definition = line;
      definition_in_result = result.size();
    }
    const std::string_view instruction = InstructionOf(line);
    const bool is_required = instruction.starts_with("musttail call ");
    if ((!is_required && !instruction.starts_with("tail call ")) || !Mentions(line, kByValue)) {
      result += line;
    } else if (!is_required || FunctionBeforeOperands(line).empty()) {
      result.append(BeforePart(line, instruction))
          .append(instruction.substr(instruction.find("call ")));
    } else {
      const std::string prefix = std::string(kAddedName) + "tail" + std::to_string(calls++);
      RemoveByValue(result, definition_in_result);
      result += CallWithArgumentsInPlace(line, definition, prefix);
    }
    result += '\n';
  }
  return result;
}

}  // namespace backtab
