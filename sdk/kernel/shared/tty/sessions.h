// Controlling terminals and job control. A terminal controls a session, and with it every process
// of the session that has not given it up.

#ifndef BACKTAB_KERNEL_SHARED_TTY_SESSIONS_H_
#define BACKTAB_KERNEL_SHARED_TTY_SESSIONS_H_

#include "base/user_memory.h"

namespace kernel {

struct Process;
class Terminal;

// The calling process's, or null.
Terminal* ControllingTerminal();

// TIOCSCTTY, TIOCNOTTY and TIOCSPGRP.
long TakeTerminal(Terminal& terminal, bool is_readable);
long GiveUpTerminal(Terminal& terminal);
long SetForeground(Terminal& terminal, User<int> group);

// Whether the calling process may read (SIGTTIN) or change (SIGTTOU) the terminal now: 0 or -EIO.
// In the background it may also send that signal to the process's group, and return kRestart.
long CheckForeground(const Terminal& terminal, int signal);

// Tells the leader of the terminal's session that the other side has gone.
void SignalHangUp(const Terminal& terminal);

// Called when a process ends, after its descriptors have been closed.
void LeaveTerminal(const Process& process);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_TTY_SESSIONS_H_
