// Recognizes coroutines, and gives them tail calls.
//
// Symmetric transfer uses no stack only as a tail call. Other calls in the same file stay ordinary
// ones, so that stack traces keep their frames.

#ifndef BACKTAB_SDK_DRIVER_COROUTINES_H_
#define BACKTAB_SDK_DRIVER_COROUTINES_H_

#include <string>
#include <string_view>

namespace backtab {

// The intrinsic that every module with a coroutine declares before it is optimized.
inline constexpr std::string_view kCoroutineBegin = "llvm.coro.begin";

// Whether the source itself has a keyword of coroutines.
bool MayDefineCoroutine(std::string_view source);

// Whether an object has the names of the functions that a coroutine becomes.
bool MayHaveSplitCoroutine(std::string_view object);

// For the front end's textual IR.
bool HasCoroutine(std::string_view module);
std::string WithTailCallFeature(std::string_view module);

// For optimized IR.
std::string WithTailCallsOnlyOfCoroutines(std::string_view module);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_COROUTINES_H_
