#include "setjmp_cleanups.h"

#include <cstddef>

#include "../rewrite/skipped_cleanups.h"
#include "ir_text.h"

namespace backtab {
namespace {

constexpr std::string_view kCleanupPad = " = cleanuppad ";

}  // namespace

bool HasSetjmpAndCleanups(std::string_view module) {
  return module.find("@setjmp(") != std::string_view::npos &&
         module.find(kCleanupPad) != std::string_view::npos;
}

std::string WithJumpsPastCleanups(std::string_view module) {
  const std::string function = "void @" + std::string(kContinueJump) + "()";
  std::string result;
  bool is_affected = false;
  for (std::string_view text = module; !text.empty();) {
    const std::string_view line = TakeTextLine(text);
    result.append(line).append("\n");
    if (line.starts_with("define "))
      is_affected = HasSetjmpAndCleanups(text.substr(0, text.find("\n}\n")));
    const std::size_t pad = line.find(kCleanupPad);
    if (!is_affected || pad == std::string_view::npos) continue;
    result.append("  call ").append(function).append(" [ \"funclet\"(token");
    result.append(line.substr(0, pad)).append(") ]\n");
  }
  return result + "declare " + function + "\n";
}

}  // namespace backtab
