#include "assembly_operands.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <string_view>

#include "ir_text.h"

namespace backtab {

std::string WithOperandsInRegisters(std::string module) {
  constexpr std::string_view kEmpty = R"( asm sideeffect "", ")";
  for (std::size_t at = 0; (at = module.find(kEmpty, at)) != std::string::npos;) {
    at += kEmpty.size();
    std::string_view rest = std::string_view(module).substr(at, module.find('\n', at) - at);
    std::string_view constraints = TakeUntil(rest, '"');
    const bool fits_registers = std::ranges::none_of(
        std::array{"i128 ", "fp128 ", "<", "{"}, [&](auto type) { return Mentions(rest, type); });
    while (fits_registers && !constraints.empty()) {
      const std::string_view constraint = TakeUntil(constraints, ',');
      // Outputs, clobbers and operands that are passed by address have other characters.
      if (constraint.find_first_not_of("imr|") != std::string_view::npos) continue;
      if (!Mentions(constraint, "r")) continue;
      const auto begin = module.begin() + (constraint.data() - module.data());
      std::replace(begin, begin + static_cast<std::ptrdiff_t>(constraint.size()), 'm', 'r');
    }
  }
  return module;
}

}  // namespace backtab
