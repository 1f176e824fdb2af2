// The terminals in /dev: console, ptmx, pts and tty.

#ifndef BACKTAB_KERNEL_SHARED_TTY_DEVICES_H_
#define BACKTAB_KERNEL_SHARED_TTY_DEVICES_H_

#include "base/ref.h"
#include "fs/entry.h"
#include "shared/tty/terminal.h"

namespace kernel {

// Returns the entry of /dev/console, or null for a node without a console.
Ref<Entry> AddTerminalDevices(Terminal* console);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_TTY_DEVICES_H_
