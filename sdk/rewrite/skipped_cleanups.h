// Keeps longjmp from running the cleanups of the frames that it skips.
//
// A jump is a WebAssembly exception, and LLVM's handlers for destructors and noexcept catch all of
// those. This pass begins each with a call that throws again if the exception is a jump. The
// functions that call setjmp get that call from the compiler (driver/setjmp_cleanups.h), since only
// it can lead the jump to their own handler.

#ifndef BACKTAB_SDK_REWRITE_SKIPPED_CLEANUPS_H_
#define BACKTAB_SDK_REWRITE_SKIPPED_CLEANUPS_H_

#include <optional>
#include <string>
#include <string_view>

#include "symbols.h"

namespace backtab {

// See sdk/libc/jump/jump.c.
constexpr std::string_view kContinueJump = "__continue_jump";

// Returns nothing for a module that has no cleanups, calls no setjmp or is not understood.
std::optional<std::string> WithSkippedCleanups(std::string_view module, const Symbols& symbols);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_SKIPPED_CLEANUPS_H_
