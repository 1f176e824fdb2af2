// Keeps structures intact that a tail call passes by value.
//
// LLVM 22 copies such an argument into the caller's frame, which the tail call then frees. An
// optional tail call therefore becomes an ordinary call. One that is marked `musttail` has the
// caller's own parameter types, so its arguments go where those of the caller are.

#ifndef BACKTAB_SDK_DRIVER_TAIL_CALL_ARGUMENTS_H_
#define BACKTAB_SDK_DRIVER_TAIL_CALL_ARGUMENTS_H_

#include <string>
#include <string_view>

namespace backtab {

// Whether any function of textual IR may use WebAssembly's tail calls.
bool HasTailCallFeature(std::string_view module);

// `module` is optimized, textual IR.
std::string WithSafeTailCallArguments(std::string_view module);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_TAIL_CALL_ARGUMENTS_H_
