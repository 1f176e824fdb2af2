#include "setjmp_accesses.h"

#include <set>
#include <vector>

#include "ir_text.h"

namespace backtab {
namespace {

// The object has its own, so that it also links without -fsimulation.
constexpr std::string_view kProbes = R"(
define internal void @backtab_check_before_load(ptr %p) noinline {
  %old = load volatile i8, ptr %p
  ret void
}
define internal void @backtab_check_before_store(ptr %p) noinline {
  %old = atomicrmw volatile or ptr %p, i8 0 monotonic
  ret void
}
)";

// The line to put before an instruction, if any. `variables` collects the function's own.
std::string ProbeFor(std::string_view line, std::set<std::string_view>& variables) {
  if (Mentions(line, " = alloca ")) variables.insert(line.substr(2, line.find(" = ") - 2));
  const bool stores = line.starts_with("  store ");
  if ((!stores && !Mentions(line, " = load ")) || Mentions(line, " atomic ")) return "";
  const std::vector<std::string_view> operands = SplitOperands(line);
  if (operands.size() < 2 || !operands[1].starts_with("ptr ") ||
      operands[1].starts_with("ptr addrspace") || variables.contains(operands[1].substr(4))) {
    return "";
  }
  std::string probe = "  call void @backtab_check_before_";
  probe.append(stores ? "store(" : "load(").append(operands[1]).append(")");
  for (const std::string_view operand : operands) {
    if (operand.starts_with("!dbg ")) probe.append(", ").append(operand);
  }
  return probe + "\n";
}

}  // namespace

bool HasSetjmpAndHandlers(std::string_view module) {
  return Mentions(module, "@setjmp(") && !Mentions(module, "@backtab_check_before_") &&
         (Mentions(module, "@sigaction(") || Mentions(module, "@signal("));
}

std::string WithProbedAccesses(std::string_view module) {
  std::string result;
  std::set<std::string_view> variables;
  bool is_affected = false;
  for (std::string_view text = module; !text.empty();) {
    const std::string_view line = TakeTextLine(text);
    if (line.starts_with("define ")) {
      const std::string_view body = text.substr(0, text.find("\n}\n"));
      // A call in a cleanup or a catch block would have to name that.
      is_affected = Mentions(body, "@setjmp(") && !Mentions(body, "pad within ");
      variables.clear();
    }
    if (is_affected && line.starts_with("  ")) result += ProbeFor(line, variables);
    result.append(line).append("\n");
  }
  return result.append(kProbes);
}

}  // namespace backtab
