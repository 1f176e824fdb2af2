// Keeps the values of variables that pass from one exception handler to another.
//
// LLVM 22 moves the phis of a catchswitch to memory. Where the phi of another pad takes one of them
// as its operand, it puts `poison` instead. A variable that a `try` block has changed then has a
// wrong value in a later destructor or handler. Such an operand now goes through a copy.
//
// LLVM also generates no code for the edges that leave a catchswitch. No exception of C++ takes the
// one to the next pad, since its handler throws it again, but a longjmp does. The phis on such
// edges now go through memory.

#ifndef BACKTAB_SDK_DRIVER_HANDLER_PHIS_H_
#define BACKTAB_SDK_DRIVER_HANDLER_PHIS_H_

#include <string>
#include <string_view>

namespace backtab {

// `module` is lowered, textual IR. It stays the same if it has no such operand.
std::string WithSafeHandlerPhis(std::string_view module);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_HANDLER_PHIS_H_
