// Tells syscall() in C which arguments point to `long`s; sdk/libc/misc/syscall_with_longs.c says
// why.
//
// A header cannot do that: C has no templates, and a macro would split `&(struct timespec){1, 0}`
// at its comma. LLVM's IR has no types of pointers either. So the driver compiles a probe, which is
// the preprocessed source with the answer as one more argument of each call, and copies the answers
// into the real module.

#ifndef BACKTAB_SDK_DRIVER_SYSCALL_TYPES_H_
#define BACKTAB_SDK_DRIVER_SYSCALL_TYPES_H_

#include <string>

#include "jobs.h"

namespace backtab {

// Edits the `module` that the job `front_end` has written. It stays as it is if the source is not
// C, or cannot be read again.
std::string WithSyscallTypes(std::string module, const Job& front_end, const std::string& directory,
                             const JobRunner& run);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_SYSCALL_TYPES_H_
