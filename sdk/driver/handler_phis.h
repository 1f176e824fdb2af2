// Keeps the values of variables that pass from one exception handler to another.
//
// LLVM 22 moves the phis of a catchswitch to memory. Where the phi of another pad takes one of them
// as its operand, it puts `poison` instead. A variable that a `try` block has changed then has a
// wrong value in a later destructor or handler. Such an operand now goes through a copy.

#ifndef BACKTAB_SDK_DRIVER_HANDLER_PHIS_H_
#define BACKTAB_SDK_DRIVER_HANDLER_PHIS_H_

#include <string>
#include <string_view>

namespace backtab {

// The intrinsic that every module with a `catch` declares.
inline constexpr std::string_view kGetException = "llvm.wasm.get.exception";

// `module` is optimized, textual IR, and must not be optimized again. It stays the same if it has
// no such operand.
std::string WithCopiesBetweenHandlers(std::string_view module);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_HANDLER_PHIS_H_
