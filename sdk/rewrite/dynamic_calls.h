// Calls whose signature is known only at run time, as libffi makes them.
//
// Each `call_indirect` names one type, so C cannot express such a call. The library calls
//
//     int __backtab_dynamic_call(void (*function)(void), const uint64_t* arguments,
//                                uint64_t* result);
//
// and this pass supplies it, with one `call_indirect` for each type that a function pointer of the
// module has. It passes as many `arguments` as the callee takes, each from the low bytes of its
// element. It returns 0, without a call, for a pointer that the module does not have.

#ifndef BACKTAB_SDK_REWRITE_DYNAMIC_CALLS_H_
#define BACKTAB_SDK_REWRITE_DYNAMIC_CALLS_H_

#include <optional>
#include <string>
#include <string_view>

#include "symbols.h"

namespace backtab {

// Returns nothing for a module that makes no such calls or is not understood.
std::optional<std::string> WithDynamicCalls(std::string_view module, const Symbols& symbols);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_DYNAMIC_CALLS_H_
