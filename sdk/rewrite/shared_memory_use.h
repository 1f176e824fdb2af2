// Finds out whether a program needs write barriers (write_barriers.h).

#ifndef BACKTAB_SDK_REWRITE_SHARED_MEMORY_USE_H_
#define BACKTAB_SDK_REWRITE_SHARED_MEMORY_USE_H_

#include <string_view>

#include "symbols.h"

namespace backtab {

// Whether it has shmat, or may call mmap for more than 64 KiB of writable shared memory. A wrong
// answer costs only time.
bool MayShareMemory(std::string_view module, const Symbols& symbols);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_SHARED_MEMORY_USE_H_
