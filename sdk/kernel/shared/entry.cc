// The entry to a shared kernel, which the host puts into the function table of every instance.
// system_call.cc is the other placement's.

#include "host/threads.h"
#include "run_call.h"
#include "shared/process/program_thread.h"

// Set-up generates the list from the functions that the kernel defines.
#define CALL(name) extern "C" long __kernel_##name(long, long, long, long, long, long);
#include "shared_calls.def"
#undef CALL

namespace kernel {
namespace {

// Whether signal handlers may run after the present call, which is so unless it is a direct one.
constinit thread_local bool may_deliver = false;

long Route(uint32_t number, long a, long b, long c, long d, long e, long f) {
  switch (number) {
#define CALL(name)              \
  case gate::CallNumber(#name): \
    return __kernel_##name(a, b, c, d, e, f);
#include "shared_calls.def"
#undef CALL
    default:
      return -ENOSYS;
  }
}

}  // namespace

constinit CallHooks call_hooks{};

long Dispatch(long a, long b, long c, long d, long e, long f, Handler handler, const char* name) {
  const long arguments[] = {a, b, c, d, e, f};
  may_deliver = true;
  return RunCall(*current_task, handler, name, arguments);
}

HOST_EXPORT("backtab:call")
uint64_t backtab_call(long a, long b, long c, long d, long e, long f, uint32_t number,
                      UserAddress stack_pointer) {
  ProgramThread& self = ProgramThread::Current();
  self.EnterFromProgram(stack_pointer);
  may_deliver = false;
  const auto result = static_cast<uint32_t>(Route(number, a, b, c, d, e, f));
  self.ReturnToProgram();
  return may_deliver && WantsDelivery(*current_task) ? result | kWantsDelivery : result;
}

// The instance whose memory the arguments of a traced call point to (trace/trace.h).
HOST_EXPORT("backtab:trace-instance") int backtab_trace_instance() {
  AddressSpace& memory = *Self().memory;
  memory.Activate();
  return memory.instance();
}

}  // namespace kernel
