// Signal-driven I/O: a file with O_ASYNC sends SIGIO to its owner, and urgent data sends SIGURG.
//
// Only programs that can catch or wait for a signal link this, through LINK_OWNER_SIGNALS. In other
// programs F_SETOWN is only remembered.

#ifndef BACKTAB_KERNEL_FD_OWNER_H_
#define BACKTAB_KERNEL_FD_OWNER_H_

#define LINK_OWNER_SIGNALS() [[gnu::used]] static const char* const link_owner = &kOwnerSignals

namespace kernel {

class File;

// Does F_SETOWN, F_SETSIG or F_GETSIG, except that the caller stores the owner.
[[gnu::weak]] long ControlOwner(File& file, int descriptor, int command, int value);

extern const char kOwnerSignals;

}  // namespace kernel

#endif  // BACKTAB_KERNEL_FD_OWNER_H_
