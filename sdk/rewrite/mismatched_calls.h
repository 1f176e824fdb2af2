// Direct calls of a function that was defined with another type than the caller had declared.
//
// Old C makes such calls whenever it omits a declaration. This pass leads three kinds of them to
// adapters (call_adapters.h):
//
// - Calls of the stubs that wasm-ld makes where types differ, which would trap.
// - Calls of thunks (driver/unprototyped_calls.h). Most need no adapter, and become direct calls.
// - Calls whose type matches although only one side is variadic (call_records.h).

#ifndef BACKTAB_SDK_REWRITE_MISMATCHED_CALLS_H_
#define BACKTAB_SDK_REWRITE_MISMATCHED_CALLS_H_

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "symbols.h"

namespace backtab {

// The functions whose stubs are in a program, from the linker's warnings and map. The linker drops
// what only a stub stands for, so these have to be exported in another link.
//
// It leaves out calls that give a function in `libraries` none of its arguments. Configure scripts
// link hundreds of those and run none.
std::set<std::string> MismatchedFunctions(std::string_view messages, std::string_view link_map,
                                          const std::vector<std::string>& libraries);

// Removes the warnings about `main`, which the C library calls in whatever form it has.
std::string WithoutWarningsAboutMain(std::string messages);

// Returns nothing for a module that has no such calls or is not understood. Sets `note` if a call
// without a prototype will trap, and `problem` if the program must not be linked.
std::optional<std::string> WithMismatchedCalls(std::string_view module, const Symbols& symbols,
                                               const std::vector<std::string>& libraries,
                                               std::string& note, std::string& problem);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_MISMATCHED_CALLS_H_
