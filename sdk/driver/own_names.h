// Compiles a source that has its own version of a name which our headers add to musl's.
//
// A header cannot tell that a declaration will follow, so it cannot give way by itself. If a job
// fails and its messages mention such a name, it runs again without the header's additions. Those
// of bits/glibc/GROUP.h are left out with -DBACKTAB_OWN_GROUP.

#ifndef BACKTAB_SDK_DRIVER_OWN_NAMES_H_
#define BACKTAB_SDK_DRIVER_OWN_NAMES_H_

#include <string>

#include "jobs.h"

namespace backtab {

// Like `run(job, messages)`. `directory` is for temporary files.
int RunWithOwnNames(const Job& job, const std::string& messages, const std::string& directory,
                    const JobRunner& run);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_OWN_NAMES_H_
