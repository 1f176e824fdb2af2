#include "gate/faults.h"

#include <csignal>

#include "gate/forward.h"
#include "gate/memory_checks.h"
#include "host/threads.h"

DECLARE_CALL(raise_abort);
DECLARE_CALL(raise_fault);
DECLARE_CALL(prepare_fault);

namespace kernel::gate {
namespace {

constinit Fault fatal_fault = {};
constinit volatile bool has_fatal_fault = false;

}  // namespace

void EndWithFault(const Fault& fault) {
  __kernel_prepare_fault(fault.signal, 0, 0, 0, 0, 0);
  fatal_fault = fault;
  has_fatal_fault = true;
  __builtin_trap();
}

extern "C" void backtab_raise_fault(const Fault& fault) {
  const auto address = static_cast<long>(fault.address);
  if (__kernel_raise_fault(fault.signal, fault.code, address, 0, 0, 0) != 1) EndWithFault(fault);
  deliver_signals();
}

extern "C" void backtab_heap_error(const char* error, uintptr_t address) {
  if (deliver_signals != nullptr) __kernel_raise_abort(0, 0, 0, 0, 0, 0);
  EndWithFault({SIGABRT, 0, error, address});
}

// The cause of a trap, or null. It answers once, because the parent of vfork has the same memory.
HOST_EXPORT("backtab:fault") const Fault* backtab_take_fault() {
  if (!has_fatal_fault) return nullptr;
  has_fatal_fault = false;
  return &fatal_fault;
}

}  // namespace kernel::gate
