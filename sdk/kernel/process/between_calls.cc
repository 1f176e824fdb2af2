// A library without a waiting thread makes no system call between the host's calls, so no timer
// fires and no signal arrives. The host then calls this, through sdk/runtime/reactor.c.

#include "fs/hooks.h"
#include "host/outside.h"
#include "system_call.h"

namespace kernel {
namespace {

long CatchUp(const long* /*arguments*/) {
  // Stores that cannot be written are tried again later; fsync and msync report the error.
  if (mapping_hooks.before_sync != nullptr) mapping_hooks.before_sync(nullptr);
  if (call_hooks.poll_outside != nullptr) host::TakeOutsideEvents();
  return 0;
}

}  // namespace

extern "C" void backtab_catch_up() { Dispatch(0, 0, 0, 0, 0, 0, CatchUp, nullptr); }

}  // namespace kernel
