// --cache-headers: precompiles the standard headers with which a C++ source begins, and keeps the
// result. clang then skips those lines of the source. In any doubt, it compiles without the cache.
//
// The key is those lines without comments, clang's executable and the options of its job, which
// also reflect the environment. An entry has four files, named by the key's hash:
//
//   HASH.h       the lines
//   HASH.d       their dependency file
//   HASH.pch     the precompiled header; empty if it must not be used
//   HASH.inputs  a checksum of all four, the key, and the stamps of header_inputs.h
//
// Each file is replaced atomically and may be removed at any time, so builds need no lock.

#ifndef BACKTAB_SDK_DRIVER_HEADER_CACHE_H_
#define BACKTAB_SDK_DRIVER_HEADER_CACHE_H_

#include <optional>
#include <string>

#include "configuration.h"
#include "jobs.h"

namespace backtab {

struct CachedHeader {
  std::string source;
  // The start of the source that is precompiled.
  std::string lines;
  // The path of the entry's files, without an extension.
  std::string entry;
};

// Finds or makes the entry for one of clang's jobs. `directory` is for temporary files.
std::optional<CachedHeader> ProvideCachedHeader(const Job& job, const Configuration& configuration,
                                                const std::string& cache,
                                                const std::string& directory, const JobRunner& run);

// Like `run(step, messages)`, for any step of that job.
int RunWithCachedHeader(const CachedHeader& header, const Job& step, const std::string& messages,
                        const std::string& directory, const JobRunner& run);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_HEADER_CACHE_H_
