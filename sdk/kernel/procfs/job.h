// The fields of /proc/PID/stat that depend on the kernel's placement. shared/process/job.cc
// replaces job.cc.

#ifndef BACKTAB_KERNEL_PROCFS_JOB_H_
#define BACKTAB_KERNEL_PROCFS_JOB_H_

#include <csignal>
#include <cstdint>

namespace kernel {

struct JobFields {
  // The controlling terminal's device number and foreground group.
  uint32_t terminal = 0;
  int foreground_group = -1;
  // Linux's PF_ bits.
  uint32_t flags = 0;
  int exit_signal = SIGCHLD;
  // The status that waitpid would report of a zombie, or the signal that has stopped the process.
  int exit_code = 0;
};

// The calling process's.
JobFields CurrentJobFields();

}  // namespace kernel

#endif  // BACKTAB_KERNEL_PROCFS_JOB_H_
