// The compiler's half of calls that disagree with the function's definition, which old C makes.
//
// A function has one type in an object, but calls without a prototype can differ, and the function
// may turn out to be variadic. Such calls therefore go to a thunk for each list of types, which the
// link replaces (rewrite/mismatched_calls.h). `module` is always the front end's textual IR.

#ifndef BACKTAB_SDK_DRIVER_UNPROTOTYPED_CALLS_H_
#define BACKTAB_SDK_DRIVER_UNPROTOTYPED_CALLS_H_

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace backtab {

struct ModuleCalls {
  // The functions that get arguments without a prototype, with those of the longest call.
  std::map<std::string_view, std::vector<std::string_view>> unprototyped;
  // Lines for rewrite/call_records.h.
  std::string variadic_records;
  std::string unit_records;
};

ModuleCalls FindCalls(std::string_view module);

std::string WithThunks(std::string_view module, const ModuleCalls& calls);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_UNPROTOTYPED_CALLS_H_
