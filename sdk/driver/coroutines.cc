#include "coroutines.h"

#include "ir_text.h"

namespace backtab {

bool MayDefineCoroutine(std::string_view source) {
  return source.find("co_await") != source.npos || source.find("co_yield") != source.npos ||
         source.find("co_return") != source.npos;
}

bool MayHaveSplitCoroutine(std::string_view object) {
  return object.find(".resume") != object.npos && object.find(".destroy") != object.npos;
}

bool HasCoroutine(std::string_view module) {
  return module.find("@" + std::string(kCoroutineBegin) + "(") != module.npos;
}

// All functions get it, because LLVM inlines none into a function with fewer features.
std::string WithTailCallFeature(std::string_view module) {
  return WithAttributeReplaced(module, R"("target-features"=")",
                               R"("target-features"="+tail-call,)");
}

// Symmetric transfer is marked `musttail`. An indirect call with `fastcc` is coroutine_handle's.
std::string WithTailCallsOnlyOfCoroutines(std::string_view module) {
  constexpr std::string_view kTail = "tail ";
  std::string result;
  while (!module.empty()) {
    std::string_view line = TakeTextLine(module);
    const std::string_view value = DefinedValue(line);
    const std::string_view start = line.substr(0, value.empty() ? 2 : value.size() + 5);
    line.remove_prefix(start.size());
    if (line.starts_with("tail call ") && !line.starts_with("tail call fastcc void %"))
      line.remove_prefix(kTail.size());
    result.append(start).append(line).append("\n");
  }
  return result;
}

}  // namespace backtab
