// Warns where a 32-bit `long` loses what it keeps on a 64-bit Linux.
//
// clang has only wider warnings, which also report what is lost on every machine. The driver turns
// them on, never as errors, and removes the messages about other types. A warning that the command
// itself turns on or off is left as it is.

#ifndef BACKTAB_SDK_DRIVER_NARROW_LONG_H_
#define BACKTAB_SDK_DRIVER_NARROW_LONG_H_

#include <string>
#include <vector>

#include "jobs.h"

namespace backtab {

// The warnings to add to the user's `arguments`, without "-W". A build system's checks get none,
// because some take any message for a failure.
std::vector<std::string> NarrowLongWarnings(const std::vector<std::string>& arguments);

// Runs clang or one of its jobs with those `warnings`, and prints the messages that remain.
int RunWithNarrowLongWarnings(const Job& job, const std::vector<std::string>& warnings,
                              const std::string& directory, const JobRunner& run);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_NARROW_LONG_H_
