// What -fsanitize needs beyond clang (docs/internals/sanitizers.md).

#ifndef BACKTAB_SDK_DRIVER_SANITIZERS_H_
#define BACKTAB_SDK_DRIVER_SANITIZERS_H_

#include <string>
#include <string_view>
#include <vector>

#include "configuration.h"

namespace backtab {

struct Sanitizers {
  bool address = false;
  // Whether any other check is on. The linker finds out whether it needs a runtime.
  bool others = false;
  // One sentence, if one of them is not supported.
  std::string refusal;
};

// Reads -fsanitize and -fno-sanitize among clang's arguments.
Sanitizers FindSanitizers(const std::vector<std::string>& arguments);

// Has a checkout's set-up build their libraries, if it has left those out, as it does for the demo.
// Returns false if set-up has failed and said why.
bool ProvideSanitizers(const Sanitizers& sanitizers, const Configuration& configuration);

// Takes a module of LLVM's IR, and exempts the variables in named sections from AddressSanitizer.
// Programs read such a section as an array, and LLVM knows that only of ELF.
std::string WithoutRedzonesInSections(std::string_view module);

// Takes the front end's IR, and exempts the loads of va_arg. Wrappers of open or syscall read more
// arguments than they got. On Linux those are saved registers; here they are whatever follows the
// caller's buffer, which is null if it is empty.
std::string WithUncheckedVariableArguments(std::string_view module);

// Takes a module that AddressSanitizer has instrumented. LLVM ends a function's frame after each
// cleanup for an exception, even if a handler or another cleanup of that function follows. This
// keeps such frames, whose variables would otherwise count as used after a return.
std::string WithFramesKeptForHandlers(std::string_view module);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_SANITIZERS_H_
