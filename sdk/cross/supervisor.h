// A supervisor runs one native command for a build's program. It is a child of that program's
// client, so the command has the build's streams, process group, limits and jobserver.

#ifndef BACKTAB_CROSS_SUPERVISOR_H_
#define BACKTAB_CROSS_SUPERVISOR_H_

// Runs the command that the connected runner asks for. If the runner hangs up, this kills the
// command and all its descendants. The caller has blocked all signals.
_Noreturn void Supervise(void);

#endif  // BACKTAB_CROSS_SUPERVISOR_H_
