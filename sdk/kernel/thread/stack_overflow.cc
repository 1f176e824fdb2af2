// The report of a stack overflow, which the gate follows by a trap (gate/stack_check.h).

#include "host/process.h"
#include "process/placement.h"
#include "process/process.h"
#include "system_call.h"

namespace kernel {

DIRECT_CALL(report_stack_overflow, (int is_rust)) {
  const Thread& thread = CurrentThread();
  const bool enters = !InKernel();
  if (enters) EnterKernel();
  if (thread.id == thread.process.id) {
    host::WriteDiagnostic("stack overflow in the main thread; ");
    if (is_rust != 0) host::WriteDiagnostic("RUSTFLAGS=-Clink-arg=");
    host::WriteDiagnostic("-Wl,-z,stack-size=BYTES gives it more\n");
  } else {
    host::WriteDiagnostic("stack overflow in thread ");
    host::WriteDiagnostic(thread.named ? thread.name : "without a name");
    host::WriteDiagnostic(is_rust != 0 ? "; RUST_MIN_STACK or thread::Builder::stack_size"
                                       : "; pthread_attr_setstacksize");
    host::WriteDiagnostic(" gives a thread more\n");
  }
  PrepareTrap(SIGSEGV);
  if (enters) LeaveKernel();
  return 0;
}

}  // namespace kernel
