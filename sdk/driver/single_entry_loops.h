// Removes irreducible control flow from LLVM's textual IR.
//
// WebAssembly's loops have one entry. LLVM 22 ensures that in a pass that computes which block
// reaches which other, so a scanner of 10,000 blocks takes minutes and gigabytes. This does the
// same from strongly connected components, and the pass can then be turned off.
//
// The entries of a loop get a dispatcher, which switches on a number. Two blocks for each entry
// lead there, one from inside the loop and one from outside, and they take over the entry's phis.
// What dominated a use still does, so no other value changes.

#ifndef BACKTAB_SDK_DRIVER_SINGLE_ENTRY_LOOPS_H_
#define BACKTAB_SDK_DRIVER_SINGLE_ENTRY_LOOPS_H_

#include <optional>
#include <string>
#include <string_view>

namespace backtab {

// `module` has had `indirectbr` and `setjmp` lowered, which adds edges. Returns nothing if an
// exception handler is one of several entries of a loop.
std::optional<std::string> WithSingleEntryLoops(std::string_view module);

// Checks the machine code that LLVM has printed among its `messages`, as for -print-before. It
// appends the other messages to `others`.
bool HasSingleEntryLoops(std::string_view messages, std::string& others);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_SINGLE_ENTRY_LOOPS_H_
