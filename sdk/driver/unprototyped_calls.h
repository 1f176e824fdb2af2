// The compiler's half of calls without a prototype, which old C makes.
//
// A function has one type in an object, and LLVM takes it from an arbitrary call. The other calls
// would silently lose arguments, so the type is taken from the call that has the most.
//
// If the function turns out to be variadic, the call cannot work. Objects therefore list such
// calls and their variadic functions for the link; see rewrite/call_records.h.

#ifndef BACKTAB_SDK_DRIVER_UNPROTOTYPED_CALLS_H_
#define BACKTAB_SDK_DRIVER_UNPROTOTYPED_CALLS_H_

#include <string>
#include <string_view>

namespace backtab {

bool MayDefineVariadicFunction(std::string_view source);

// `module` is the front end's textual IR, and `file` names its source in messages.
std::string WithRecordedCalls(std::string_view module, std::string_view file);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_UNPROTOTYPED_CALLS_H_
