#include "vector_selection.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <map>
#include <vector>

#include "ir_function.h"
#include "ir_text.h"

namespace backtab {
namespace {

// True for equal values, or the opposite of that.
constexpr auto kInclusiveOrders =
    std::to_array<std::string_view>({" ole ", " oge ", " ult ", " ugt "});

std::string Assignment(const std::string& name, const std::string& instruction) {
  return "  " + name + " = " + instruction + "\n";
}

// Replaces "RESULT = bitcast <LANES x i1> VALUE to TYPE". The last cast keeps TYPE, which may also
// be a vector.
std::string BitsInParts(std::string_view line, int lanes, const std::string& prefix) {
  const std::string mask = "<" + std::to_string(lanes) + " x i1>";
  const std::string integer = "i" + std::to_string(lanes);
  const std::size_t begin = line.find(mask);
  const std::size_t end = line.find(" to ", begin);
  const std::string operands = std::string(line.substr(begin, end - begin)) + ", " + mask;
  std::string code;
  std::string bits = integer + " 0";
  for (int first = 0; first < lanes; first += 16) {
    const std::string name = prefix + "." + std::to_string(first);
    std::string shuffle = "shufflevector " + operands + " poison, <16 x i32> <";
    for (int i = first; i < first + 16; ++i)
      shuffle += "i32 " + std::to_string(i) + (i < first + 15 ? ", " : ">");
    const auto add = [&](const char* suffix, const std::string& before, const char* operand,
                         const std::string& after) {
      code += Assignment(name + suffix, std::string(before).append(name + operand).append(after));
    };
    code += Assignment(name + "a", shuffle);
    add("b", "bitcast <16 x i1> ", "a", " to i16");
    add("c", "zext i16 ", "b", " to " + integer);
    add("d", "shl " + integer + " ", "c", ", " + std::to_string(first));
    add("e", "or " + bits + ", ", "d", "");
    bits = std::string(integer).append(" " + name + "e");
  }
  return code.append(line.substr(0, begin)).append(bits).append(line.substr(end));
}

// The value of an operand such as "<4 x float> %a".
std::string_view VectorInOperand(std::string_view operand) {
  return operand.substr(std::min(operand.find("> "), operand.size() - 2) + 2);
}

// The two values of each select of vectors, by its condition.
using Choices = std::multimap<std::string_view, std::array<std::string_view, 2>>;

Choices ChoicesInFunction(std::string_view body) {
  Choices choices;
  while (!body.empty()) {
    const std::string_view instruction = InstructionOf(TakeTextLine(body));
    if (!instruction.starts_with("select ") || !Mentions(instruction, " x i1> ")) continue;
    const std::vector<std::string_view> operands = SplitOperands(instruction);
    if (operands.size() < 3) continue;
    choices.insert({VectorInOperand(operands[0]),
                    {VectorInOperand(operands[1]), VectorInOperand(operands[2])}});
  }
  return choices;
}

bool ChoosesBetween(const Choices& choices, std::string_view condition, std::string_view first,
                    std::string_view second) {
  const auto [begin, end] = choices.equal_range(condition);
  return std::any_of(begin, end, [&](const auto& choice) {
    return std::ranges::is_permutation(choice.second, std::array{first, second});
  });
}

// Returns "RESULT = fcmp ORDER <N x TYPE> A, B" as it is, or with a fence for A.
std::string FencedComparison(std::string_view line, const Choices& choices,
                             const std::string& name) {
  const std::size_t begin = line.find(" <") + 1;
  const bool is_inclusive = std::ranges::any_of(
      kInclusiveOrders, [&](auto order) { return line.substr(0, begin).ends_with(order); });
  const std::vector<std::string_view> operands = SplitOperands(line.substr(begin));
  if (!is_inclusive || operands.size() < 2 ||
      !ChoosesBetween(choices, DefinedValue(line), VectorInOperand(operands[0]), operands[1])) {
    return std::string(line);
  }
  const std::string type(operands[0].substr(0, operands[0].find("> ") + 1));
  // LLVM's parser declares the intrinsic, and adds the type to its name.
  return Assignment(name,
                    "call " + type + " @llvm.arithmetic.fence(" + std::string(operands[0]) + ")")
      .append(line.substr(0, begin))
      .append(type + " " + name)
      .append(line.substr(begin + operands[0].size()));
}

}  // namespace

bool MayGetWideMask(std::string_view module) {
  return MentionsAny(module, {"<32 x ", "<64 x ", "llvm.loop.vectorize.width"});
}

bool MayGetMinimum(std::string_view module) { return Mentions(module, " = fcmp "); }

// bitmask of i8x16, i16x8, i32x4 and i64x2.
bool MayHaveWideMask(std::string_view code) {
  return MentionsAny(code, {"\xfd\x64", "\xfd\x84\x01", "\xfd\xa4\x01", "\xfd\xc4\x01"});
}

// pmin and pmax of f32x4 and f64x2.
bool MayHaveMinimum(std::string_view code) {
  return MentionsAny(code, {"\xfd\xea\x01", "\xfd\xeb\x01", "\xfd\xf6\x01", "\xfd\xf7\x01"});
}

std::string WithSafeVectorOperations(std::string_view module) {
  std::string result;
  Choices choices;
  while (!module.empty()) {
    const std::string_view line = TakeTextLine(module);
    if (line.starts_with("define "))
      choices = ChoicesInFunction(module.substr(0, module.find("\n}")));
    const std::string_view instruction = InstructionOf(line);
    const auto name = [&] {
      return std::string(kAddedName) + "vector" + std::to_string(result.size());
    };
    if (instruction.starts_with("bitcast <32 x i1> ")) {
      result += BitsInParts(line, 32, name());
    } else if (instruction.starts_with("bitcast <64 x i1> ")) {
      result += BitsInParts(line, 64, name());
    } else if (instruction.starts_with("fcmp ") && Mentions(instruction, " <")) {
      result += FencedComparison(line, choices, name());
    } else {
      result += line;
    }
    result += '\n';
  }
  return result;
}

}  // namespace backtab
