// The signals of memory errors (gate/faults.h). These calls are direct ones, so that the simulator
// cannot stall the thread until another one has ended the process in the normal way.

#include "process/placement.h"
#include "signal/pending.h"
#include "system_call.h"
#include "thread/thread.h"
#include "wait/scheduler.h"

namespace kernel {

// Sends the signal if its handler can run, and returns whether it can.
DIRECT_CALL(raise_fault, (int number, int code, int32_t address)) {
  Thread& thread = CurrentThread();
  if (InKernel() || (Signals().handled & ~thread.signals.mask & SetOf(number)) == 0) return 0;
  EnterKernel();
  // si_addr is in the place of si_pid.
  SendSignal(&thread, {.number = number, .code = code, .sender = address});
  LeaveKernel();
  return 1;
}

DIRECT_CALL(prepare_fault, (int number)) {
  const bool enters = !InKernel();
  if (enters) EnterKernel();
  PrepareTrap(number);
  if (enters) LeaveKernel();
  return 0;
}

}  // namespace kernel
