// The entry to a kernel that is linked into its program. shared/entry.cc is the other placement's.

#include "system_call.h"

#include "run_call.h"

namespace kernel {

constinit CallHooks call_hooks{};

long Dispatch(long a, long b, long c, long d, long e, long f, Handler handler, const char* name) {
  if (gate::IsOpen()) return gate::Forward(a, b, c, d, e, f, gate::CallNumber(name));
  const long arguments[] = {a, b, c, d, e, f};
  Task& task = *current_task;
  for (;;) {
    long result = RunCall(task, handler, name, arguments);
    if (gate::Conclude(result, WantsDelivery(task))) return result;
  }
}

}  // namespace kernel
