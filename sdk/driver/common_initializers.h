// The members of archives that initialize a variable from -fcommon (common_symbols.h).
//
// GNU ld takes such a member even if nothing else in it is used. wasm-ld is content with the weak
// definition, so the driver has to name the member.

#ifndef BACKTAB_SDK_DRIVER_COMMON_INITIALIZERS_H_
#define BACKTAB_SDK_DRIVER_COMMON_INITIALIZERS_H_

#include <functional>
#include <string>
#include <vector>

namespace backtab {

// Runs the linker with these arguments, and returns its status.
using LinkerRunner = std::function<int(const std::vector<std::string>& arguments)>;

// After a link with `arguments`, copies the members that it lacked to `directory` and adds them.
// Returns whether there were any. `libraries` are not searched.
bool AddCommonInitializers(std::vector<std::string>& arguments,
                           const std::vector<std::string>& libraries, const std::string& directory,
                           const LinkerRunner& link);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_COMMON_INITIALIZERS_H_
