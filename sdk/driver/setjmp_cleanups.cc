#include "setjmp_cleanups.h"

#include <cstddef>

#include "../rewrite/skipped_cleanups.h"
#include "ir_text.h"

namespace backtab {
namespace {

constexpr std::string_view kCleanupPad = " = cleanuppad ";

// `text` begins inside a cleanup's first block.
bool ContinuesJump(std::string_view text) {
  return Mentions(text.substr(0, text.find("\n\n")), kContinueJump);
}

// Adds the call to the cleanups of the functions that have `setjmp`.
std::string WithCallsInCleanups(std::string_view module, std::string_view setjmp) {
  std::string result;
  bool is_affected = false;
  for (std::string_view text = module; !text.empty();) {
    const std::string_view line = TakeTextLine(text);
    result.append(line).append("\n");
    if (line.starts_with("define "))
      is_affected = Mentions(text.substr(0, text.find("\n}\n")), setjmp);
    const std::size_t pad = line.find(kCleanupPad);
    if (!is_affected || pad == std::string_view::npos || ContinuesJump(text)) continue;
    result.append("  call void @").append(kContinueJump).append("() [ \"funclet\"(token");
    result.append(line.substr(0, pad)).append(") ]\n");
  }
  return result;
}

}  // namespace

bool HasSetjmpAndCleanups(std::string_view module) {
  return Mentions(module, "@setjmp(") && Mentions(module, kCleanupPad);
}

std::string WithJumpsPastCleanups(std::string_view module) {
  const std::string declaration = "\ndeclare void @" + std::string(kContinueJump) + "()";
  return WithCallsInCleanups(module, "@setjmp(") +
         (Mentions(module, declaration) ? "" : declaration + "\n");
}

bool HasCleanupThatStopsJumps(std::string_view module) {
  return WithCallsInCleanups(module, "@__wasm_setjmp(") != module;
}

}  // namespace backtab
