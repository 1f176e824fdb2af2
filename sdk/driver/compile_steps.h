// Splits one of clang's jobs into steps, so that the driver can edit LLVM's IR between them. Few
// sources need that:
//
//   common_symbols.h      C that is compiled with -fcommon
//   large_functions.h     generated scanners and other very large functions
//   unprototyped_calls.h  C that calls functions without a prototype, or defines variadic ones

#ifndef BACKTAB_SDK_DRIVER_COMPILE_STEPS_H_
#define BACKTAB_SDK_DRIVER_COMPILE_STEPS_H_

#include <functional>
#include <string>
#include <vector>

#include "../rewrite/passes.h"
#include "jobs.h"

namespace backtab {

// Runs a job and returns its status. Its standard error goes to the file `messages`, if that is
// not empty.
using JobRunner = std::function<int(const Job& job, const std::string& messages)>;

// Whether a source among these arguments of the driver may need steps.
bool MayNeedSteps(const std::vector<std::string>& arguments, const PassSwitches& switches);

// Runs one of clang's jobs, in steps if it needs that. `directory` is for temporary files.
int RunInSteps(const Job& job, const PassSwitches& switches, const std::string& directory,
               const JobRunner& run);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_COMPILE_STEPS_H_
