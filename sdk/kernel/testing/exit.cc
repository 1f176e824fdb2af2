// The end of the process in unit tests, which a fatal signal such as SIGPIPE would cause.

#include "base/check.h"
#include "host/process.h"

namespace kernel::host {

void NoteFatalSignal(int /*number*/) {}

void Exit(int /*status*/) { Panic("the test has ended its process"); }

}  // namespace kernel::host
