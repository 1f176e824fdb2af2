// Replaces procfs/job.cc.

#include "procfs/job.h"

#include "shared/process/shared_process.h"
#include "shared/tty/sessions.h"
#include "shared/tty/terminal.h"

namespace kernel {
namespace {

// Linux's PF_EXITING, PF_FORKNOEXEC and PF_SIGNALED.
constexpr uint32_t kExiting = 0x4;
constexpr uint32_t kForkedWithoutExec = 0x40;
constexpr uint32_t kSignaled = 0x400;

}  // namespace

JobFields CurrentJobFields() {
  const SharedProcess& process = Self();
  JobFields fields = {.exit_signal = process.exit_signal};
  if (const Terminal* const terminal = ControllingTerminal()) {
    fields.terminal = terminal->device();
    fields.foreground_group = terminal->foreground_group;
  }
  if (!process.has_called_exec && process.id != kFirstProcessId) fields.flags |= kForkedWithoutExec;
  if (process.state >= SharedProcess::State::kEnding) fields.flags |= kExiting;
  const auto [code, status] = process.event;
  if (code == CLD_KILLED) fields.flags |= kSignaled;
  if (code != CLD_CONTINUED) fields.exit_code = code == CLD_EXITED ? status << 8 : status;
  return fields;
}

}  // namespace kernel
