// Recognizes a garbage collector that scans the stack, and so needs visible_pointers.h.
//
// Well-known ones have a function of a known name. Any other has to get the processor's registers
// into memory, by __builtin_unwind_init, or by a setjmp or getcontext that nothing returns to.

#ifndef BACKTAB_SDK_REWRITE_COLLECTORS_H_
#define BACKTAB_SDK_REWRITE_COLLECTORS_H_

#include <string>
#include <string_view>
#include <vector>

#include "symbols.h"

namespace backtab {

// Returns the sign of one, as a clause for a message, or nothing. Files below `libraries` are not
// the program's own. `module` is as the linker wrote it.
std::string FindCollector(std::string_view module, const Symbols& symbols,
                          const std::vector<std::string>& libraries);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_COLLECTORS_H_
