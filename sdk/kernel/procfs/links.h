// The links of /proc/PID that lead to a file itself, whatever has become of its name: `exe`, `cwd`,
// `root` and those in `fd`.

#ifndef BACKTAB_KERNEL_PROCFS_LINKS_H_
#define BACKTAB_KERNEL_PROCFS_LINKS_H_

#include <cstdint>

#include "fs/entry.h"
#include "procfs/subject.h"

namespace kernel {

// The values are the letters in the table of files.cc.
enum class LinkKind : char {
  kExecutable = 'x',
  kWorkingDirectory = 'w',
  kRoot = '/',
  kDescriptor = 'd',
};

Ref<Inode> NewProcessLink(LinkKind kind, uint64_t number, Subject subject);

// Null if the subject's thread or descriptor is gone.
File* FileOf(Subject subject);

// /.program/NAME, also if the disk has its own file of that name.
Entry& FirstProgramEntry();

}  // namespace kernel

#endif  // BACKTAB_KERNEL_PROCFS_LINKS_H_
