// Pseudo-terminals: /dev/ptmx opens the master of a new one, and /dev/pts has their slaves.

#ifndef BACKTAB_KERNEL_SHARED_TTY_PSEUDO_TERMINAL_H_
#define BACKTAB_KERNEL_SHARED_TTY_PSEUDO_TERMINAL_H_

#include "base/ref.h"
#include "fs/inode.h"

namespace kernel {

Ref<Inode> NewMultiplexerInode();
Ref<Inode> NewSlaveDirectory();

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_TTY_PSEUDO_TERMINAL_H_
