#include "coroutines.h"

#include "ir_text.h"

namespace backtab {
namespace {

// clang's own list of features is sorted, and has others before this one.
constexpr std::string_view kAddedFeature = R"("target-features"="+tail-call,)";

}  // namespace

bool HasCoroutine(std::string_view module) { return Mentions(module, "@llvm.coro.begin("); }

// All functions get it, because LLVM inlines none into a function with fewer features.
std::string WithTailCallFeature(std::string_view module) {
  return WithAttributeReplaced(module, R"("target-features"=")", kAddedFeature);
}

bool HasAddedTailCallFeature(std::string_view module) { return Mentions(module, kAddedFeature); }

// Symmetric transfer is marked `musttail`. An indirect call with `fastcc` is coroutine_handle's.
std::string WithoutAddedTailCalls(std::string_view module) {
  constexpr std::string_view kTail = "tail ";
  if (!HasAddedTailCallFeature(module)) return std::string(module);
  std::string result;
  while (!module.empty()) {
    const std::string_view line = TakeTextLine(module);
    const std::string_view call = InstructionOf(line);
    if (call.starts_with("tail call ") && !call.starts_with("tail call fastcc void %")) {
      result.append(BeforePart(line, call)).append(call.substr(kTail.size()));
    } else {
      result += line;
    }
    result += '\n';
  }
  return result;
}

}  // namespace backtab
