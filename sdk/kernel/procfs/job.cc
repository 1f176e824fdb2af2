#include "procfs/job.h"

#include "host/streams.h"
#include "process/process.h"
#include "process/terminal.h"

namespace kernel {

JobFields CurrentJobFields() {
  if (!host::IsTerminal(host::Stream::kInput)) return {};
  return {.terminal = kTerminalStatus.special_device, .foreground_group = CurrentProcess().group};
}

}  // namespace kernel
