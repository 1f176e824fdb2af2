// The texts of generated files: templates in which `$` and a letter stand for a value.
//
//   the process     p id              T threads         u umask         q parent
//                   a arguments       e environment     l limits        j group       J session
//                   m mappings        M mappings with their sizes       f descriptor table's size
//                   N no_new_privs    2 pending, 4 ignored and 5 caught signals
//   its memory      v mapped pages    r resident pages
//                   V mapped, R resident and K peak size in kB
//   the thread      t id              n name            E escaped name  s, S state
//                   z the numbers in stat               1 pending and 3 blocked signals
//   the machine     h host name       D disks           A total and F free memory in kB
//                   d disks for mountinfo               w running and all threads, and the last id
//                   C busy and i idle ticks             U uptime and I idle time in seconds
//                   B boot time       L load            g a new UUID    G the boot's UUID
//   its processors  P count           O list            c busy and y idle ticks of all
//                   x mask and X list of those that the thread may use
//
// What lies between `$[` and `$]` is repeated for each processor, whose number is `$#`.
// For a zombie, `$?` drops the rest of its line.

#ifndef BACKTAB_KERNEL_PROCFS_TEXT_H_
#define BACKTAB_KERNEL_PROCFS_TEXT_H_

#include <cstdint>
#include <string_view>

#include "base/containers.h"
#include "procfs/subject.h"

namespace kernel {

// Appends nothing if the subject is gone.
void Expand(String& text, const char* pattern, Subject subject);

// The wall clock's time at which the monotonic clock showed 0.
Nanoseconds BootTime();

// String::append without its large inline code.
void Append(String& text, std::string_view more);

// Pads to `digits` with zeros.
void AppendNumber(String& text, uint64_t number, unsigned base = 10, int digits = 1);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_PROCFS_TEXT_H_
