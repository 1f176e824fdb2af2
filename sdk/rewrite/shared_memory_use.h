// Finds out whether a program needs write barriers (write_barriers.h). A wrong answer costs only
// time.

#ifndef BACKTAB_SDK_REWRITE_SHARED_MEMORY_USE_H_
#define BACKTAB_SDK_REWRITE_SHARED_MEMORY_USE_H_

#include <string_view>

#include "symbols.h"

namespace backtab {

// Whether it has shmat, or may call mmap for more than 64 KiB of writable shared memory.
bool MayShareMemory(std::string_view module, const Symbols& symbols);

// Whether a direct call of mmap may map as much of a file in that way.
bool MayStoreToFiles(std::string_view module, const Symbols& symbols);

// The same for what Go's linker has written.
bool GoMayStoreToFiles(std::string_view module);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_SHARED_MEMORY_USE_H_
