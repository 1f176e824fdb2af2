// Makes `thread_local` variables with a constructor or destructor work in exception handlers.
//
// Each access calls a wrapper function. A call in a handler must name that handler, or LLVM turns
// it into a trap, and clang 22 omits the name for these calls.

#ifndef BACKTAB_SDK_DRIVER_THREAD_LOCAL_CALLS_H_
#define BACKTAB_SDK_DRIVER_THREAD_LOCAL_CALLS_H_

#include <string>
#include <string_view>

namespace backtab {

// `module` is the front end's textual IR.
std::string WithThreadLocalCallsInHandlers(std::string_view module);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_THREAD_LOCAL_CALLS_H_
