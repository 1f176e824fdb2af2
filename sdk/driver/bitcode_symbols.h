// The symbols of an object that was compiled with -flto. LLVM appends a table of them for linkers.

#ifndef BACKTAB_SDK_DRIVER_BITCODE_SYMBOLS_H_
#define BACKTAB_SDK_DRIVER_BITCODE_SYMBOLS_H_

#include <string_view>
#include <vector>

#include "object_file.h"

namespace backtab {

// They have only names and flags. Lists such as llvm.global_ctors are among them, as local symbols.
std::vector<ObjectSymbol> BitcodeSymbols(std::string_view bitcode);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_BITCODE_SYMBOLS_H_
