// Recognizes coroutines, and gives them tail calls.
//
// Symmetric transfer uses no stack only as a tail call. Other calls in the same file stay ordinary
// ones, so that stack traces keep their frames.

#ifndef BACKTAB_SDK_DRIVER_COROUTINES_H_
#define BACKTAB_SDK_DRIVER_COROUTINES_H_

#include <string>
#include <string_view>

namespace backtab {

// For the front end's textual IR.
bool HasCoroutine(std::string_view module);
std::string WithTailCallFeature(std::string_view module);

// Whether the feature comes from WithTailCallFeature, and not from the user.
bool HasAddedTailCallFeature(std::string_view module);

// Takes optimized IR. If it has the added feature, only coroutines keep their tail calls.
std::string WithoutAddedTailCalls(std::string_view module);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_COROUTINES_H_
