// Compiles sources with very large functions, such as generated scanners, in two steps. Between
// them, single_entry_loops.h does the work of the one pass of LLVM that is too slow for such code.

#ifndef BACKTAB_SDK_DRIVER_LARGE_FUNCTIONS_H_
#define BACKTAB_SDK_DRIVER_LARGE_FUNCTIONS_H_

#include <functional>
#include <string>
#include <vector>

#include "jobs.h"

namespace backtab {

// Whether a source among these arguments, or a file that it includes with quotes, has very many
// jumps or a macro with a `goto`. A wrong answer costs only time.
bool MayHaveLargeFunctions(const std::vector<std::string>& arguments);

// Runs one of clang's jobs by `run`, in steps if it needs that. `directory` is for temporary files.
int RunInSteps(const Job& job, const std::string& directory,
               const std::function<int(const Job&)>& run);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_LARGE_FUNCTIONS_H_
