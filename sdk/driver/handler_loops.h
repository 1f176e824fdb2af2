// Keeps loops from being entered through an exception handler.
//
// A coroutine that resumes inside a `try` block in a loop enters that loop in its middle, or
// through its `catch`. LLVM 22 then branches to the handler as to any block, which is invalid
// WebAssembly.
//
// Every cycle through a handler has a `catchret`. Each of those now goes to a dispatcher at the
// start of the code that it returns to: the function, or an enclosing handler. The dispatcher
// dominates the cycle, so it is the only entry.

#ifndef BACKTAB_SDK_DRIVER_HANDLER_LOOPS_H_
#define BACKTAB_SDK_DRIVER_HANDLER_LOOPS_H_

#include <string>
#include <string_view>

namespace backtab {

// `module` is lowered, textual IR.
std::string WithoutLoopsEnteredByHandlers(std::string_view module);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_HANDLER_LOOPS_H_
