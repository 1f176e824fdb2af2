// The passes that rewrite a core module after the link, in their order.

#ifndef BACKTAB_SDK_REWRITE_PASSES_H_
#define BACKTAB_SDK_REWRITE_PASSES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace backtab {

// Which loops get a preemption point; see loops.h.
enum class PreemptedLoops : std::uint8_t { kNone, kDefault, kAll };

// What the command line chooses.
struct PassSwitches {
  // Whether a link fails if it cannot include a function that is only called with another type.
  bool needs_mismatched_functions = false;
  bool function_casts = true;
  // Unless it is given, the driver looks for such a collector (collectors.h).
  std::optional<bool> conservative_gc;
  // The values of -ffork-in; see fork_scope.h.
  std::vector<std::string> fork_files;
  bool recursion_frames = false;
  // Only for programs with fork. Unless it is given, those get them that may share memory.
  std::optional<bool> write_barriers;
  bool simulation = false;
  PreemptedLoops loops = PreemptedLoops::kDefault;
};

// Returns whether `argument` is an option of the passes, and applies it if so.
bool ParsePassSwitch(std::string_view argument, PassSwitches& switches);

struct PassOptions {
  // Files below these directories are not the program's own.
  std::vector<std::string> libraries;
  PassSwitches switches;
};

// Returns the finished module. `link_map` is the text of wasm-ld's map. Returns nothing, and sets
// `problem`, if a pass that the program cannot run without does not understand the module. If
// another pass does not, `problem` is a note.
std::optional<std::string> RunPasses(std::string module, std::string_view link_map,
                                     const PassOptions& options, std::string& problem);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_PASSES_H_
