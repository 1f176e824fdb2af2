// The texts of generated files: templates in which `$` and a letter stand for a value.
//
//   the process     p id              T threads         u umask         w working directory
//                   a arguments       e environment     x its file      l limits
//                   q parent          j group           J session
//                   m mappings        M mappings with their sizes       o the calling thread's id
//   its memory      v mapped pages    r resident pages  b mapped bytes
//                   V mapped, R resident and K peak size in kB
//   the thread      t id              n name            s, S state      c CPU ticks
//                   N niceness        P priority
//   the descriptor  d what it refers to
//   the machine     h host name       D disks           A total and F free memory in kB
//                   E disks for mountinfo
//                   C busy and i idle ticks             U uptime and I idle time in seconds
//                   B boot time       L load            g a new UUID    G the boot's UUID

#ifndef BACKTAB_KERNEL_PROCFS_TEXT_H_
#define BACKTAB_KERNEL_PROCFS_TEXT_H_

#include <cstdint>

#include "base/containers.h"

namespace kernel {

// The numbers in a file's path.
struct Subject {
  int process = 0;  // 0 outside of /proc/PID
  int thread = 0;   // 0 outside of /proc/PID/task
  int descriptor = -1;
};

// Appends nothing if the process, the thread or the descriptor is gone.
void Expand(String& text, const char* pattern, Subject subject);

// Pads to `digits` with zeros.
void AppendNumber(String& text, uint64_t number, unsigned base = 10, int digits = 1);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_PROCFS_TEXT_H_
