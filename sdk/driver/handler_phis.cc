#include "handler_phis.h"

#include <algorithm>

#include "ir_function.h"
#include "ir_text.h"

namespace backtab {
namespace {

constexpr std::string_view kCatchSwitch = " = catchswitch ";

bool IsCatchSwitch(const IrBlock& block) { return Mentions(block.Terminator(), kCatchSwitch); }

void AddBeforeTerminator(IrBlock& block, const std::string& instruction) {
  block.code.insert(block.code.size() - block.Terminator().size(), "  " + instruction + "\n");
}

class HandlerPhis {
 public:
  explicit HandlerPhis(IrFunction& function)
      : function_(function),
        blocks_(function.blocks()),
        calls_setjmp_(std::ranges::any_of(blocks_, [](const IrBlock& block) {
          return Mentions(block.code, "@__wasm_setjmp(");
        })) {}

  // Returns whether the function has changed.
  bool Repair() {
    for (std::size_t i = 0; i < blocks_.size(); ++i) {
      if (IsEnteredFromCatchSwitch(blocks_[i])) MovePhisToMemory(i);
    }
    // The phis of earlier edits count too, because LLVM may fold them into their operands.
    for (const IrBlock& block : blocks_) {
      for (const IrPhi& phi : block.phis) {
        if (IsCatchSwitch(block) || phi.name.starts_with(kAddedName)) endangered_.insert(phi.name);
      }
    }
    for (std::size_t i = 0; i < blocks_.size(); ++i) {
      if (!blocks_[i].Pad()) continue;
      for (std::size_t phi = 0; phi < blocks_[i].phis.size(); ++phi) CopyOperands(i, phi);
    }
    return has_changed_;
  }

 private:
  // LLVM itself moves the phis of a catchswitch.
  bool IsEnteredFromCatchSwitch(const IrBlock& block) const {
    if (block.phis.empty() || !block.Pad() || IsCatchSwitch(block)) return false;
    if (!calls_setjmp_ && !Mentions(block.code, " = catchpad ")) return false;
    return std::ranges::any_of(block.predecessors,
                               [&](std::size_t from) { return IsCatchSwitch(blocks_[from]); });
  }

  const IrPhi* PhiNamed(std::size_t block, const std::string& name) const {
    const auto found = std::ranges::find(blocks_[block].phis, name, &IrPhi::name);
    return found == blocks_[block].phis.end() ? nullptr : &*found;
  }

  // A phi for `block` that has `value` on all edges.
  IrPhi ConstantPhi(std::size_t block, const std::string& type, const std::string& value) {
    IrPhi phi = function_.NewPhi(type);
    for (const std::size_t from : blocks_[block].predecessors)
      phi.incoming.emplace_back(value, function_.LabelOf(from));
    return phi;
  }

  // Stores the operands before each `invoke` or `cleanupret` that leads to the phi.
  void StoreOperands(const IrPhi& phi, const std::string& slot) {
    for (const auto& [value, label] : phi.incoming) {
      const std::size_t from = function_.BlockOf(label);
      if (!IsCatchSwitch(blocks_[from])) {
        std::string store = "store " + phi.type;
        AddBeforeTerminator(blocks_[from], store.append(" " + value).append(", ptr " + slot));
      } else if (const IrPhi* earlier = PhiNamed(from, value)) {
        StoreOperands(*earlier, slot);
      } else {
        StoreOperands(ConstantPhi(from, phi.type, value), slot);
      }
    }
  }

  void MovePhisToMemory(std::size_t block) {
    for (std::vector<IrPhi>& phis = blocks_[block].phis; !phis.empty(); phis.pop_back()) {
      const std::string slot = function_.NewValue();
      const std::string value = function_.NewValue();
      // Numbered values must stay in ascending order, so the load cannot take the phi's name.
      function_.ReplaceUses(std::string(phis.back().name), value);
      StoreOperands(phis.back(), slot);
      blocks_[0].code.insert(0, "  " + slot + " = alloca " + phis.back().type + "\n");
      std::string& code = blocks_[block].code;
      std::string load = "  " + value;
      load.append(" = load " + phis.back().type).append(", ptr " + slot + "\n");
      code.insert(code.find('\n', code.find("pad within ")) + 1, load);
      has_changed_ = true;
    }
  }

  void CopyOperands(std::size_t block, std::size_t index) {
    for (std::size_t edge = 0; edge < blocks_[block].phis[index].incoming.size(); ++edge) {
      const std::string type = blocks_[block].phis[index].type;
      const auto [value, label] = blocks_[block].phis[index].incoming[edge];
      if (!endangered_.contains(value)) continue;
      const std::size_t from = function_.BlockOf(label);
      std::string copy;
      if (!IsCatchSwitch(blocks_[from])) {
        copy = function_.NewValue();
        std::string freeze = copy + " = freeze ";
        AddBeforeTerminator(blocks_[from], freeze.append(type).append(" " + value));
      } else if (calls_setjmp_ && PhiNamed(from, value) == nullptr) {
        copy = blocks_[from].phis.emplace_back(ConstantPhi(from, type, value)).name;
        CopyOperands(from, blocks_[from].phis.size() - 1);
      } else {
        continue;
      }
      blocks_[block].phis[index].incoming[edge].first = std::move(copy);
      has_changed_ = true;
    }
  }

  IrFunction& function_;
  std::vector<IrBlock>& blocks_;
  const bool calls_setjmp_;
  std::set<std::string> endangered_;
  bool has_changed_ = false;
};

}  // namespace

std::string WithSafeHandlerPhis(std::string_view module) {
  return WithEditedFunctions(module, kCatchSwitch,
                             [](IrFunction& function) { return HandlerPhis(function).Repair(); });
}

}  // namespace backtab
