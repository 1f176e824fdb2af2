// Compiles a source that has its own version of a name which our headers add to musl's.
//
// A header cannot tell that a declaration will follow, so it cannot give way by itself. If a job
// fails and its messages mention such a name, it runs again without the header's additions. Those
// of bits/glibc/GROUP.h are left out with -DBACKTAB_OWN_GROUP.
//
// In C++, those headers declare their functions in an inline namespace, so that calls of a
// program's own function are ambiguous. It would otherwise silently get C linkage, but only in the
// files that include the header.

#ifndef BACKTAB_SDK_DRIVER_OWN_NAMES_H_
#define BACKTAB_SDK_DRIVER_OWN_NAMES_H_

#include <string>
#include <vector>

#include "jobs.h"

namespace backtab {

// Like `run(job, messages)`. `directory` is for temporary files.
int RunWithOwnNames(const Job& job, const std::string& messages, const std::string& directory,
                    const JobRunner& run);

// For a source that is preprocessed in a job of its own, as with -save-temps. The next job could
// not take back a macro, so a check of the syntax finds the options in advance.
void PrepareForOwnNames(std::vector<Job>& jobs, const std::string& directory, const JobRunner& run);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_OWN_NAMES_H_
