// What a shared kernel takes from outside its node: all signals, and a console if the host offers
// one. outside.cc also replaces signal/outside.cc.

#ifndef BACKTAB_KERNEL_SHARED_TTY_OUTSIDE_H_
#define BACKTAB_KERNEL_SHARED_TTY_OUTSIDE_H_

namespace kernel {

// Called once, for the first process, when it has its standard streams. Adds the terminals to /dev.
void StartTerminals();

// Asks the host to put its terminal in raw mode.
void RequestRawTerminal();

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_TTY_OUTSIDE_H_
