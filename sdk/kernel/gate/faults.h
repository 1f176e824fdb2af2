// Turns the errors that memory_checks.h finds into signals and reports.

#ifndef BACKTAB_KERNEL_GATE_FAULTS_H_
#define BACKTAB_KERNEL_GATE_FAULTS_H_

#include <cstdint>

namespace kernel::gate {

// shim/src/abi/fault.ts reads this.
struct Fault {
  int signal;
  // The si_code.
  int code;
  const char* error;
  uintptr_t address;
};

// Runs the signal's handler. If there is none, or the signal is blocked, the process ends.
extern "C" void backtab_raise_fault(const Fault& fault);

[[noreturn]] void EndWithFault(const Fault& fault);

}  // namespace kernel::gate

#endif  // BACKTAB_KERNEL_GATE_FAULTS_H_
