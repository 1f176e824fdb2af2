// -fcommon, with which several files may define a variable without initializing it.
//
// WebAssembly's objects have no common symbols, and LLVM silently leaves such variables undefined.
// Weak definitions behave alike, except that the linker takes the first instead of the largest. So
// their sizes are recorded, and the link fails if that matters (rewrite/call_records.h).

#ifndef BACKTAB_SDK_DRIVER_COMMON_SYMBOLS_H_
#define BACKTAB_SDK_DRIVER_COMMON_SYMBOLS_H_

#include <string>
#include <string_view>

namespace backtab {

// Takes and returns LLVM's textual IR.
std::string WithoutCommonSymbols(std::string_view module);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_COMMON_SYMBOLS_H_
