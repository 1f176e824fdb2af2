// Coverage that stays right when a process is killed.
//
// clang leaves out the counters that follow from others: what comes after `if (write(…) == size)
// return;` has run as often as the function, minus the returns. A kill in `write` thus makes that
// error path seem to have run, and `fork` returns once too often. clang has another mode with a
// flag for each region, and -fsimulation turns those flags into counters.

#ifndef BACKTAB_SDK_DRIVER_COVERAGE_H_
#define BACKTAB_SDK_DRIVER_COVERAGE_H_

#include <string>
#include <string_view>

#include "../rewrite/passes.h"
#include "jobs.h"

namespace backtab {

// LLVM's option for that mode.
inline constexpr const char* kFlagForEachRegion = "-enable-single-byte-coverage";

// Whether clang's command or job needs this.
bool CountsEachRegion(const Job& job, const PassSwitches& switches);

// `module` is the textual IR that the front end has made in that mode.
std::string WithCountersForFlags(std::string_view module);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_COVERAGE_H_
