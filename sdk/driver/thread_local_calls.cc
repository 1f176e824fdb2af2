#include "thread_local_calls.h"

#include "ir_function.h"
#include "ir_text.h"

namespace backtab {
namespace {

// For each block the token of the pad that it belongs to, "none", or "" if it is unreachable.
std::vector<std::string> PadsOfBlocks(const std::vector<IrBlock>& blocks) {
  std::vector<std::string> pads(blocks.size());
  std::map<std::string, std::string> parents;
  pads[0] = "none";
  for (std::vector<std::size_t> open = {0}; !open.empty();) {
    const std::size_t block = open.back();
    open.pop_back();
    if (const std::optional<IrPad> pad = blocks[block].Pad()) {
      pads[block] = pad->token;
      parents[pad->token] = pad->parent;
    }
    const std::string ended = blocks[block].EndedHandler();
    for (const std::size_t to : blocks[block].successors) {
      if (!pads[to].empty()) continue;
      pads[to] = ended.empty() ? pads[block] : parents[parents[ended]];
      open.push_back(to);
    }
  }
  return pads;
}

bool CallsWrapper(std::string_view line) {
  const std::string_view callee = line.substr(line.find('@') + 1);
  return callee.starts_with("_ZTW") || callee.starts_with("\"_ZTW");
}

bool IsCallWithoutPad(std::string_view line) {
  const auto has = [&](std::string_view text) { return line.find(text) != line.npos; };
  return (has(" call ") || has(" invoke ")) && !has("\"funclet\"") && !has("@llvm.") &&
         !has(" asm ");
}

}  // namespace

std::string WithThreadLocalCallsInHandlers(std::string_view module) {
  return WithEditedFunctions(module, "_ZTW", [](IrFunction& function) {
    std::vector<IrBlock>& blocks = function.blocks();
    const std::vector<std::string> pads = PadsOfBlocks(blocks);
    bool has_changed = false;
    for (std::size_t i = 0; i < blocks.size(); ++i) {
      if (!pads[i].starts_with('%')) continue;
      std::string code;
      for (std::string_view text = blocks[i].code; !text.empty();) {
        std::string line(TakeTextLine(text));
        if (CallsWrapper(line) && IsCallWithoutPad(line)) {
          // An inlined constructor would unwind to another place than the rest of the handler.
          line.insert(std::min(line.find(", !"), line.size()),
                      " noinline [ \"funclet\"(token " + pads[i] + ") ]");
          has_changed = true;
        }
        code.append(line).append("\n");
      }
      blocks[i].code = std::move(code);
    }
    return has_changed;
  });
}

}  // namespace backtab
