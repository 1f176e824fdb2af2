// Programs with threads: which ones they are, and what their modules need after linking.

#ifndef BACKTAB_SDK_REWRITE_THREADS_H_
#define BACKTAB_SDK_REWRITE_THREADS_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "symbols.h"

namespace backtab {

// Whether the C library's pthread_create was linked, by the linker's map.
bool HasThreads(std::string_view link_map);

// wasm-ld supports more than one block of thread-local storage only with shared memory, which
// programs do not have. This makes `__tls_base` mutable and tells the C library the size and
// alignment of the block. Returns nothing for a module that is not understood.
std::optional<std::string> WithThreadLocalStorage(std::string_view module, const Symbols& symbols);

// Exports what the host switches between threads, and makes the functions in `checked` test for
// stack overflow where they allocate a frame. Code keeps its offsets. Returns nothing for a module
// that is not understood.
std::optional<std::string> WithThreads(std::string_view module, const Symbols& symbols,
                                       const std::set<std::uint64_t>& checked);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_THREADS_H_
