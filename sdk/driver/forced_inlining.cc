#include "forced_inlining.h"

#include "ir_text.h"

namespace backtab {
namespace {

constexpr std::string_view kAlwaysInline = " alwaysinline ";
constexpr std::string_view kInlineLater = " \"backtab-inline-later\" ";

}  // namespace

std::string WithForcedInliningDeferred(std::string_view module) {
  return WithAttributeReplaced(module, kAlwaysInline, kInlineLater);
}

std::string WithForcedInliningRestored(std::string_view module) {
  return WithAttributeReplaced(module, kInlineLater, kAlwaysInline);
}

// A comment above each function lists its attributes.
std::string WithoutForcedInliningOfHandlers(std::string_view module) {
  std::string result;
  for (bool is_forced = false; !module.empty();) {
    std::string line(TakeTextLine(module));
    if (is_forced && line.starts_with("define ") &&
        module.substr(0, module.find("\n}")).find(" = catchswitch ") != module.npos) {
      const std::size_t at = line.rfind(" #") + 1;
      const std::string group(FirstToken(std::string_view(line).substr(at)));
      line.replace(at, group.size(), AttributesWithout(module, group, {kAlwaysInline}));
    }
    is_forced = line.starts_with("; Function Attrs:") && line.find(kAlwaysInline) != line.npos;
    result.append(line).append("\n");
  }
  return result;
}

}  // namespace backtab
