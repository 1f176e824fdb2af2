#include "handler_phis.h"

#include "ir_function.h"

namespace backtab {
namespace {

constexpr std::string_view kCatchSwitch = " = catchswitch ";

bool IsCatchSwitch(const IrBlock& block) {
  return block.Terminator().find(kCatchSwitch) != std::string_view::npos;
}

// The phis of earlier edits count too, because the back end may fold them into their operands.
std::set<std::string> PhisOfCatchSwitches(const std::vector<IrBlock>& blocks) {
  std::set<std::string> names;
  for (const IrBlock& block : blocks) {
    for (const IrPhi& phi : block.phis) {
      if (IsCatchSwitch(block) || phi.name.starts_with(kAddedName)) names.insert(phi.name);
    }
  }
  return names;
}

}  // namespace

std::string WithCopiesBetweenHandlers(std::string_view module) {
  return WithEditedFunctions(module, kCatchSwitch, [](IrFunction& function) {
    const std::set<std::string> endangered = PhisOfCatchSwitches(function.blocks());
    bool has_changed = false;
    for (IrBlock& block : function.blocks()) {
      if (!block.Pad()) continue;
      for (IrPhi& phi : block.phis) {
        for (auto& [value, label] : phi.incoming) {
          IrBlock& from = function.blocks()[function.BlockOf(label)];
          // No exception of C++ takes a catchswitch's own edge: its handler throws it again.
          if (!endangered.contains(value) || IsCatchSwitch(from)) continue;
          std::string copy = function.NewValue();
          from.code.insert(from.code.size() - from.Terminator().size(),
                           std::string("  ")
                               .append(copy)
                               .append(" = freeze " + phi.type)
                               .append(" " + value + "\n"));
          value = std::move(copy);
          has_changed = true;
        }
      }
    }
    return has_changed;
  });
}

}  // namespace backtab
