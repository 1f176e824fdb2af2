// A descriptor that is readable while a pollable of the host is ready. The process of a WASI
// command waits on one for the command's next request (shim/src/wasi/exec).

#include "fd/table.h"
#include "host/threads.h"
#include "system_call.h"
#include "wait/host_event.h"

namespace kernel {
namespace {

class Doorbell final : public File {
 public:
  explicit Doorbell(host::Pollable pollable) : File(Kind::kEventFd, O_RDONLY) {
    event_.Reset(pollable);
  }

  Events Readiness(Events /*interest*/) override { return event_.Check() ? kReadable : 0; }

 private:
  HostEvent event_{waiters(), kReadable};
};

}  // namespace

// The host loads commands only for a kernel with this export. In earlier ones, exec gives ENOEXEC.
HOST_EXPORT("backtab:doorbell") void backtab_has_doorbell() {}

// The file owns the pollable, so the host learns when the process ends.
SYSTEM_CALL(open_doorbell, (host::Pollable pollable)) {
  return Descriptors().Add(new Doorbell(pollable), true, /*lowest=*/3);
}

}  // namespace kernel
