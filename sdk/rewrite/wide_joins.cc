#include "wide_joins.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "code_writer.h"
#include "function_code.h"
#include "module_editor.h"

namespace backtab {
namespace {

// The dispatch loops of interpreters, where each jump counts, have fewer branches.
constexpr std::size_t kFewestBranches = 768;
constexpr std::size_t kGroupSize = 48;

// A smaller function needs little memory in any case, and is not worth reading.
constexpr std::size_t kSmallestFunction = 16384;

struct Join {
  std::size_t branches = 0;
  std::size_t written = 0;
  // The added labels: that of the block `end`, followed by those of the groups.
  std::uint32_t first = 0;

  std::uint32_t groups() const {
    return static_cast<std::uint32_t>((branches - 1) / kGroupSize + 1);
  }
};

// By label.
std::map<std::uint32_t, Join> WideJoins(const FunctionCode& code) {
  std::map<std::uint32_t, Join> joins;
  for (const Instruction& instruction : code.instructions) {
    const std::uint8_t opcode = instruction.opcode;
    if (opcode == kBranch || opcode == kBranchIf) ++joins[instruction.operand].branches;
    if (opcode != kBranchTable) continue;
    for (const std::uint32_t label : code.labels[instruction.operand].targets) {
      ++joins[label].branches;
    }
  }
  std::erase_if(joins, [&code](const auto& entry) {
    const Label& label = code.labels[entry.first];
    return entry.second.branches < kFewestBranches || entry.first == 0 ||
           (label.opcode != kBlock && label.opcode != kLoop) || label.signature != Signature{};
  });
  return joins;
}

class JoinWriter : CodeWriter {
 public:
  JoinWriter(const FunctionCode& code, std::map<std::uint32_t, Join> joins, bool has_origins,
             ModuleEditor& editor)
      : CodeWriter(code, has_origins, editor), joins_(std::move(joins)) {}

  std::pair<std::string, std::vector<CodeOrigin>> Run() {
    WriteLocals(code_.locals);
    for (const Instruction& instruction : code_.instructions) {
      NoteOrigin(instruction.origin);
      Write(instruction);
    }
    return {std::move(out_), std::move(origins_)};
  }

 private:
  void Write(const Instruction& instruction) {
    const std::uint32_t label = instruction.operand;
    switch (instruction.opcode) {
      case kBlock:
      case kLoop:
        Copy(instruction);
        return BeginGroups(label);
      case kEnd:
        EndGroups(label);
        return Copy(instruction);
      case kBranch:
      case kBranchIf:
        return Branch(instruction.opcode, levels_[NextTarget(label)]);
      case kBranchTable: {
        std::vector<std::uint32_t> targets = code_.labels[label].targets;
        for (std::uint32_t& target : targets) target = NextTarget(target);
        return BranchTable(targets);
      }
      default:
        return Copy(instruction);
    }
  }

  void BeginGroups(std::uint32_t label) {
    const auto found = joins_.find(label);
    if (found == joins_.end()) return;
    Join& join = found->second;
    join.first = static_cast<std::uint32_t>(levels_.size());
    for (std::uint32_t i = 0; i <= join.groups(); ++i) levels_.push_back(Begin(kBlock, {}));
  }

  void EndGroups(std::uint32_t label) {
    const auto found = joins_.find(label);
    if (found == joins_.end()) return;
    Branch(kBranch, levels_[found->second.first]);
    for (std::uint32_t i = 0; i < found->second.groups(); ++i) {
      End();
      Branch(kBranch, levels_[label]);
    }
    End();
  }

  std::uint32_t NextTarget(std::uint32_t label) {
    const auto found = joins_.find(label);
    if (found == joins_.end()) return label;
    Join& join = found->second;
    return join.first + 1 + static_cast<std::uint32_t>(join.written++ / kGroupSize);
  }

  std::map<std::uint32_t, Join> joins_;
};

class JoinRewriter : ModuleEditor {
 public:
  explicit JoinRewriter(std::string_view module)
      : ModuleEditor(module), context_{module, types(), function_types(), {}, calls_, false} {}

  std::optional<std::string> Run(bool may_move_code) {
    if (!Open() || (keeps_offsets() && !may_move_code)) return std::nullopt;
    for (const Global& global : globals()) context_.globals += module_[global.mutability - 1];
    calls_.functions.resize(function_types().size(), UnwindRole::kNone);
    calls_.types.resize(types().size(), UnwindRole::kNone);
    if (!ReadFunctions() || !edited()) return std::nullopt;
    return Write();
  }

 private:
  void ReadFunction(std::size_t place, std::size_t end) override {
    const std::size_t begin = position_;
    if (end - begin >= kSmallestFunction) ModuleReader::ReadFunction(place, end);
    position_ = end;
    if (end - begin < kSmallestFunction || !understood_) return;
    const FunctionCode code = ReadFunctionCode(context_, function_, begin, end);
    std::map<std::uint32_t, Join> joins = WideJoins(code);
    if (joins.empty()) return;
    auto [body, origins] = JoinWriter(code, std::move(joins), keeps_offsets(), *this).Run();
    Splice(begin, end, std::move(body), std::move(origins));
  }

  UnwindingCalls calls_;  // none
  CodeContext context_;
};

}  // namespace

std::optional<std::string> WithoutWideJoins(std::string_view module, bool may_move_code) {
  return JoinRewriter(module).Run(may_move_code);
}

}  // namespace backtab
