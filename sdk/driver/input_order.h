// Links whose libraries precede their objects, as in some checks of configure scripts.
//
// wasm-ld does not compare types when a call takes a member from an archive that it has already
// read. A mismatched call (../rewrite/mismatched_calls.h) then gets no stub, and is invalid.

#ifndef BACKTAB_SDK_DRIVER_INPUT_ORDER_H_
#define BACKTAB_SDK_DRIVER_INPUT_ORDER_H_

#include <string>
#include <vector>

namespace backtab {

// If a link with `arguments` has written an invalid module, moves the objects in front of the
// archives, except those in `libraries`. Returns whether it has moved any. Other links keep their
// order, which is also that of the constructors.
bool MoveObjectsBeforeArchives(std::vector<std::string>& arguments,
                               const std::vector<std::string>& libraries);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_INPUT_ORDER_H_
