// Direct calls of a function that was defined with another type than the caller had declared.
//
// Old C makes such calls whenever it omits a declaration. wasm-ld leads them to a stub that traps.
// This pass leads them to an adapter instead, which does what native calling conventions do: it
// ignores extra arguments and results, and converts between the two sizes of integers. Missing
// arguments and results are zero. A call that confuses integers and floating-point numbers still
// traps, and so does one with extra arguments for what may be a variadic function
// (call_records.h).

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

// Returns nothing for a module that has no stub of an exported function or is not understood.
std::optional<std::string> WithMismatchedCalls(std::string_view module, const Symbols& symbols);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_MISMATCHED_CALLS_H_
