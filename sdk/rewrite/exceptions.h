// Programs that need no exceptions do without their instructions, which not every host knows.
//
// The C++ library is built with exceptions, so its functions have landing pads wherever something
// may throw. In a program whose own functions neither catch, clean up nor throw, no landing pad
// does anything but end the program, which std::terminate does as well.

#ifndef BACKTAB_SDK_REWRITE_EXCEPTIONS_H_
#define BACKTAB_SDK_REWRITE_EXCEPTIONS_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace backtab {

// Returns `module` without exceptions, or nothing when it has none, needs them, or has instructions
// that are not known here. Code keeps its size and place, so debug information stays right. What
// nobody can catch ends in std::terminate, as before.
//
// `link_map` is the text of wasm-ld's map, which tells where each function came from; those from
// files below one of the directories `libraries` are not the program's own.
std::optional<std::string> WithoutExceptions(std::string_view module, std::string_view link_map,
                                             const std::vector<std::string>& libraries);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_EXCEPTIONS_H_
