// With -fsimulation, lets a handler of SIGSEGV jump back into the very function that has faulted.
//
// LLVM prepares for a longjmp only at calls, and the checks of accesses are added after the link.
// In a function that calls setjmp, each access is therefore preceded by a call that faults first.

#ifndef BACKTAB_SDK_DRIVER_SETJMP_ACCESSES_H_
#define BACKTAB_SDK_DRIVER_SETJMP_ACCESSES_H_

#include <string>
#include <string_view>

namespace backtab {

// Whether LLVM's textual IR calls setjmp, installs signal handlers, and has no probes yet.
bool HasSetjmpAndHandlers(std::string_view module);

// `module` must be optimized already, because inlining adds accesses.
std::string WithProbedAccesses(std::string_view module);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_SETJMP_ACCESSES_H_
