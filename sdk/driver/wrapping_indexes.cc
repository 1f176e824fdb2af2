#include "wrapping_indexes.h"

#include <bit>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <set>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "ir_text.h"

namespace backtab {
namespace {

// The widths at which some code wraps, as one bit for each.
using WrapWidths = std::uint64_t;
// A divisor or a mask that is a variable. Inlining can make any constant of it.
constexpr WrapWidths kAnyWidth = 1;
constexpr WrapWidths kManyWidths = ~WrapWidths{0};

bool Conflict(WrapWidths first, WrapWidths second) {
  return first != 0 && second != 0 && (first != second || first == kAnyWidth);
}

// Two of kAnyWidth must not count as one.
WrapWidths Joined(WrapWidths first, WrapWidths second) {
  return Conflict(first, second) ? kManyWidths : first | second;
}

WrapWidths WidthOfType(std::string_view text) {
  const std::string_view type = FirstToken(text);
  if (type == "i8") return WrapWidths{1} << 8;
  return type == "i16" ? WrapWidths{1} << 16 : 0;
}

// For the operands of `and`, or of a remainder.
WrapWidths WidthOfOperands(std::string_view text, bool is_mask) {
  if (text.starts_with('<') || text.starts_with("i1 ")) return 0;
  TakeUntil(text, ' ');
  const std::string_view first = TakeUntil(text, ',');
  const std::string_view constant = is_mask && !first.starts_with('%') ? first : text.substr(1);
  if (constant.starts_with('%')) return kAnyWidth;
  // A negative number leaves it at 0.
  std::uint64_t number = 0;
  std::from_chars(constant.data(), constant.data() + constant.size(), number);
  if (number == 0 || (!is_mask && !std::has_single_bit(number))) return 0;
  const auto width = std::bit_width(is_mask ? number : number - 1);
  return width == 0 || width >= 64 ? 0 : WrapWidths{1} << width;
}

// Follows one function, line by line.
class WrapReader {
 public:
  WrapWidths Read(std::string_view line) {
    std::string_view operands = InstructionOf(line);
    const std::string_view opcode = TakeUntil(operands, ' ');
    const std::string_view result = DefinedValue(line);
    if (opcode == "and" || opcode == "urem" || opcode == "srem")
      return WidthOfOperands(operands, opcode == "and");
    // Only ++ and -- compute in a narrow type.
    if (opcode == "add") return WidthOfType(operands);
    if (opcode == "alloca") variables_.insert(result);
    if (opcode == "load" || opcode == "alloca") return 0;
    const bool is_shift_right = opcode == "lshr" || opcode == "ashr";
    WrapWidths widths = 0;
    bool uses_variable = false;
    for (std::size_t at = 0; (at = operands.find('%', at)) != std::string_view::npos; ++at) {
      const std::string_view value = FirstToken(operands.substr(at));
      if (const auto found = narrowed_.find(value); found != narrowed_.end())
        widths |= found->second;
      uses_variable = uses_variable || (opcode == "store" && variables_.contains(value));
      // The optimizer makes a mask of `i << 30 >> 30` and of `i - i / 4 * 4`.
      if (is_shift_right && shifted_left_.contains(value)) return kAnyWidth;
      if ((opcode == "mul" || opcode == "shl") && divided_.contains(value)) return kAnyWidth;
    }
    if (opcode == "shl") shifted_left_.insert(result);
    if (is_shift_right || opcode == "udiv" || opcode == "sdiv") divided_.insert(result);
    if (opcode == "trunc")
      narrowed_[result] = WidthOfType(operands.substr(operands.rfind(" to ") + 4));
    // A narrowed value that is just stored in an array is no index.
    return opcode == "store" && !uses_variable ? 0 : widths;
  }

 private:
  std::unordered_set<std::string_view> variables_;
  std::unordered_set<std::string_view> shifted_left_;
  std::unordered_set<std::string_view> divided_;
  std::unordered_map<std::string_view, WrapWidths> narrowed_;
};

class WrappingLoops {
 public:
  WrappingLoops(std::string_view module, bool has_lto) : has_lto_(has_lto) {
    for (std::size_t at = 0; (at = module.find("\ndefine ", at)) != std::string_view::npos;) {
      std::string_view body = module.substr(at + 1, module.find("\n}", at) - at);
      at += body.size();
      const std::string_view name = FunctionBeforeOperands(TakeTextLine(body));
      functions_[name].body = body;
      order_.push_back(name);
    }
  }

  // The branches back to the starts of such loops, by their place in the module.
  std::set<const char*> FindBranches() {
    for (const std::string_view name : order_) WidthsOfFunction(name, 0);
    return std::move(branches_);
  }

 private:
  struct Function {
    std::string_view body;
    bool is_visited = false;
    WrapWidths widths = 0;
  };

  // clang writes a loop's blocks between its first label and the branch back to that.
  WrapWidths WidthsOfFunction(std::string_view name, int depth) {
    // Bounds the driver's stack.
    constexpr int kDeepest = 100;
    const auto found = functions_.find(name);
    if (found == functions_.end()) {
      // What cannot be seen here may still be inlined.
      const bool is_unseen = name.starts_with('%') ||
                             (has_lto_ && name.starts_with('@') && !name.starts_with("@llvm."));
      return is_unseen ? kManyWidths : 0;
    }
    Function& function = found->second;
    if (function.is_visited) return function.widths;
    if (depth > kDeepest) return kManyWidths;
    function.is_visited = true;
    WrapReader reader;
    std::unordered_set<std::string_view> before_last;
    // The labels from which on the code has a conflict, and those since the last wrap.
    std::unordered_set<std::string_view> conflicting;
    std::vector<std::string_view> recent;
    WrapWidths last = 0;
    for (std::string_view text = function.body; !text.empty();) {
      const std::string_view line = TakeTextLine(text);
      if (!line.starts_with(' ')) {
        if (!line.empty()) recent.push_back(line.substr(0, line.find(':')));
        continue;
      }
      if (line.starts_with("  br ") && BranchesTo(line, conflicting)) branches_.insert(line.data());
      const WrapWidths widths =
          reader.Read(line) | WidthsOfFunction(FunctionBeforeOperands(line), depth + 1);
      if (widths == 0) continue;
      if (Conflict(last, widths)) conflicting.merge(before_last);
      before_last.insert(recent.begin(), recent.end());
      recent.clear();
      if (!std::has_single_bit(widths)) conflicting.merge(before_last);
      last = widths;
      function.widths = Joined(function.widths, widths);
    }
    return function.widths;
  }

  static bool BranchesTo(std::string_view line,
                         const std::unordered_set<std::string_view>& labels) {
    constexpr std::string_view kLabel = "label %";
    for (std::size_t at = 0; (at = line.find(kLabel, at)) != std::string_view::npos;) {
      at += kLabel.size();
      if (labels.contains(FirstToken(line.substr(at)))) return true;
    }
    return false;
  }

  bool has_lto_;
  std::unordered_map<std::string_view, Function> functions_;
  std::vector<std::string_view> order_;
  std::set<const char*> branches_;
};

}  // namespace

std::string WithScalarWrappingLoops(std::string_view module, bool has_lto) {
  constexpr std::string_view kMark = R"(, !{!"llvm.loop.isvectorized", i32 1}})";
  constexpr std::string_view kLoop = ", !llvm.loop ";
  const std::set<const char*> branches = WrappingLoops(module, has_lto).FindBranches();
  if (branches.empty()) return std::string(module);
  std::string result;
  std::set<std::string_view> nodes;
  // No module has this many nodes, and CustomSectionInIr takes higher numbers.
  std::size_t next_node = 900'000'000;
  std::string added;
  while (!module.empty()) {
    const std::string_view line = TakeTextLine(module);
    const std::size_t loop = line.find(kLoop);
    result += line;
    if (line.starts_with('!') && nodes.contains(FirstToken(line))) {
      result.pop_back();
      result += kMark;
    } else if (branches.contains(line.data()) && loop != std::string_view::npos) {
      nodes.insert(FirstToken(line.substr(loop + kLoop.size())));
    } else if (branches.contains(line.data())) {
      const std::string node = "!" + std::to_string(next_node++);
      result.append(kLoop).append(node);
      added.append(node).append(" = distinct !{").append(node).append(kMark).append("\n");
    }
    result += '\n';
  }
  return result + added;
}

}  // namespace backtab
