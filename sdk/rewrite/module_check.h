// Validates a module or an object. wasm-ld copies code without doing so, and so a miscompiled
// function, wrong assembly or a corrupt object would reach the passes, and then the engine.
//
// The layout of segments is the linker's own work, and is not checked. What uses a proposal that
// the passes do not know either, such as typed references, is left to the engine.

#ifndef BACKTAB_SDK_REWRITE_MODULE_CHECK_H_
#define BACKTAB_SDK_REWRITE_MODULE_CHECK_H_

#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

namespace backtab {

struct FaultyFunction {
  std::size_t index;
  std::size_t position;   // among the functions with code
  std::string_view name;  // in the module's name section, if that has one
};

struct ModuleFault {
  std::string_view reason;
  std::optional<FaultyFunction> function;
};

// Returns the first fault of each function, and then the first outside of them. Returns none for
// something else than a module, which some of the linker's options make it write.
std::vector<ModuleFault> CheckModule(std::string_view module);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_MODULE_CHECK_H_
