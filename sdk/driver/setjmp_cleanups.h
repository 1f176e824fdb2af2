// Keeps longjmp from running the cleanups of a function that calls setjmp.
//
// LLVM leads a jump through all of the function's cleanups before it looks for the target. Each of
// them therefore begins with a call that passes a jump on; see rewrite/skipped_cleanups.h.

#ifndef BACKTAB_SDK_DRIVER_SETJMP_CLEANUPS_H_
#define BACKTAB_SDK_DRIVER_SETJMP_CLEANUPS_H_

#include <string>
#include <string_view>

namespace backtab {

// Whether LLVM's textual IR calls setjmp, and has cleanups.
bool HasSetjmpAndCleanups(std::string_view module);

// `module` must be optimized already, because inlining adds cleanups.
std::string WithJumpsPastCleanups(std::string_view module);

// Whether lowered IR still lacks that edit.
bool HasCleanupThatStopsJumps(std::string_view module);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_SETJMP_CLEANUPS_H_
