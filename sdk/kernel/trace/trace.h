// Reports system calls to the host, for `backtab run --trace`.
//
// The host decodes the calls, so that a program pays almost nothing for being traceable. A host
// that wants them calls the export `backtab:trace` before the program starts, and gets the address
// of a TraceRecord. The kernel fills that in before and after each call and then reads the
// monotonic clock, at which the host takes the record and clears its name. Other hosts never call
// the export. shim/src/wasi/system-calls/tracer.ts is the other end.

#ifndef BACKTAB_KERNEL_TRACE_TRACE_H_
#define BACKTAB_KERNEL_TRACE_TRACE_H_

#include "system_call.h"

namespace kernel {

// Compiled programs contain this layout, so it never changes.
struct TraceRecord {
  const char* name;       // null if there is nothing to report
  const long* arguments;  // six; their address also identifies a call in flight
  long has_returned;
  long result;
};

extern constinit bool is_traced;

// The result of an attempt on the short path that leaves its call to Dispatch. A trace omits it.
inline constexpr long kLeftToDispatch = -513;

// Runs a call, and reports it if it has a name.
long RunTraced(Handler handler, const char* name, const long* arguments);

// The same for the short path, which then needs no frame for the arguments.
long RunTraced(Handler handler, const char* name, long a, long b, long c, long d, long e, long f);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_TRACE_TRACE_H_
