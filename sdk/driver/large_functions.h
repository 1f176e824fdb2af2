// Recognizes very large functions, such as generated scanners, for which some of LLVM's passes take
// minutes. single_entry_loops.h replaces one of those passes.

#ifndef BACKTAB_SDK_DRIVER_LARGE_FUNCTIONS_H_
#define BACKTAB_SDK_DRIVER_LARGE_FUNCTIONS_H_

#include <string>
#include <string_view>
#include <vector>

namespace backtab {

// Whether a source among these arguments, or a file that it includes with quotes, has very many
// jumps or a macro with a `goto`. A wrong answer costs only time.
bool MayHaveLargeFunctions(const std::vector<std::string>& arguments);

// Whether a function is large, also for the size of its module, which is LLVM's textual IR.
bool HasLargeFunction(std::string_view module);

// Whether a source has more `goto`s than code that people write.
bool MayBeHugeScanner(std::string_view source);

// Turns optimization off for the largest functions in the front end's IR of such a source. The
// time to optimize them, and to allocate their registers, grows with the square of their size.
std::string WithUnoptimizedScanners(std::string_view module);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_LARGE_FUNCTIONS_H_
