// Keeps LLVM's pipeline of -O0 from inlining exception handlers wrongly.
//
// Where clang marks the lifetimes of variables, a handler can unwind to a cleanup that only ends
// them. The optimizer removes that cleanup before it inlines. Without the optimizer, exceptions
// that leave an inlined handler skip the caller's destructors and handlers.

#ifndef BACKTAB_SDK_DRIVER_FORCED_INLINING_H_
#define BACKTAB_SDK_DRIVER_FORCED_INLINING_H_

#include <string>
#include <string_view>

namespace backtab {

// Renames the attribute `alwaysinline` in textual IR, and renames it back.
std::string WithForcedInliningDeferred(std::string_view module);
std::string WithForcedInliningRestored(std::string_view module);

// Removes that attribute from the functions that have a `catch`.
std::string WithoutForcedInliningOfHandlers(std::string_view module);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_FORCED_INLINING_H_
