#include "unwinding_calls.h"

#include <algorithm>
#include <cstddef>

#include "module_editor.h"

namespace backtab {
namespace {

// The nodes of the call graph are the functions, followed by the types. An indirect call calls a
// type, and a type calls its functions in the table.
class UnwindingCallFinder : ModuleEditor {
 public:
  explicit UnwindingCallFinder(std::string_view module) : ModuleEditor(module) {}

  std::optional<UnwindingCalls> Run(const UnwindBounds& bounds) {
    if (!Open()) return std::nullopt;
    callers_.resize(NodeOfType(types().size()));
    for (const TableEntry& entry : ReadTableEntries()) {
      AddCall(NodeOfType(function_types()[entry.function]), entry.function);
    }
    if (!ReadFunctions() || bounds.source >= function_types().size()) return std::nullopt;

    std::vector<UnwindRole> roles(callers_.size(), UnwindRole::kNone);
    for (std::vector<std::uint64_t> pending = {bounds.source}; !pending.empty();) {
      const std::uint64_t node = pending.back();
      pending.pop_back();
      if (roles[node] != UnwindRole::kNone) continue;
      roles[node] = RoleOf(node, bounds);
      if (roles[node] != UnwindRole::kUnwinds) continue;
      for (const std::uint64_t caller : callers_[node]) pending.push_back(caller);
    }
    const auto first_type = roles.begin() + static_cast<std::ptrdiff_t>(NodeOfType(0));
    return UnwindingCalls{{roles.begin(), first_type}, {first_type, roles.end()}};
  }

 private:
  std::uint64_t NodeOfType(std::uint64_t type) const { return function_types().size() + type; }

  UnwindRole RoleOf(std::uint64_t node, const UnwindBounds& bounds) const {
    if (bounds.excluded.contains(node)) return UnwindRole::kNone;
    if (std::ranges::count(bounds.bases, node) > 0) return UnwindRole::kBase;
    if (std::ranges::count(bounds.barriers, node) > 0) return UnwindRole::kBarrier;
    const auto& callers = callers_[node];
    const bool is_called = callers.size() > 1 || (!callers.empty() && callers[0] != node);
    return is_called ? UnwindRole::kUnwinds : UnwindRole::kBarrier;
  }

  void AddCall(std::uint64_t caller, std::uint64_t callee) {
    if (caller >= callers_.size() || callee >= callers_.size()) understood_ = false;
    if (!understood_) return;
    if (callers_[callee].empty() || callers_[callee].back() != caller) {
      callers_[callee].push_back(caller);
    }
  }

  void ReadInstruction(std::size_t /*place*/, std::uint8_t opcode) override {
    if (opcode == kCall || opcode == kReturnCall) {
      AddCall(function_, Number());
    } else if (opcode == kCallIndirect || opcode == kReturnCallIndirect) {
      AddCall(function_, NodeOfType(Number()));
      Number();
    } else {
      Operands(opcode);
    }
  }

  std::vector<std::vector<std::uint64_t>> callers_;  // by node
};

}  // namespace

std::optional<UnwindingCalls> FindUnwindingCalls(std::string_view module,
                                                 const UnwindBounds& bounds) {
  return UnwindingCallFinder(module).Run(bounds);
}

}  // namespace backtab
