// The note after a link about functions that exist but can only fail with ENOSYS.

#ifndef BACKTAB_SDK_DRIVER_FAILING_CALLS_H_
#define BACKTAB_SDK_DRIVER_FAILING_CALLS_H_

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace backtab {

// The C library's functions that the program itself calls, and that need a system call which the
// kernel lacks. What only the library calls is left out, since it copes with the failure.
//
// `link_map` is wasm-ld's map, which lists what is left after unused functions were removed.
// `references` is the output of its --why-extract. Files in `libraries` are not the program's own.
std::set<std::string> FailingCalls(std::string_view link_map, std::string_view references,
                                   const std::vector<std::string>& libraries);

// Whether one of them would work in a program with processes.
bool NeedsProcesses(std::string_view function, std::string_view link_map);

// The sentence for one of them. `reason` is a clause, or empty.
std::string FailingCallNote(std::string_view function, const std::string& reason);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_FAILING_CALLS_H_
