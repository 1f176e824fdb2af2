// The two steps of `abort`, before it traps.

#include "process/placement.h"
#include "signal/pending.h"
#include "system_call.h"

namespace kernel {

SYSTEM_CALL(raise_abort, ()) {
  if (raise_abort != nullptr) raise_abort();
  return 0;
}

SYSTEM_CALL(prepare_abort, ()) {
  PrepareTrap(SIGABRT);
  return 0;
}

}  // namespace kernel
