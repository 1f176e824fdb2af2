// glibc's further actions of posix_spawn. Each has its function in place of a path.
#ifndef BACKTAB_LIBC_PROCESS_SPAWN_ACTIONS_H_
#define BACKTAB_LIBC_PROCESS_SPAWN_ACTIONS_H_

enum { kCallsFunction = 100 };

// Runs in the child, whose pipe `to_parent` must stay open. Returns 0 or a negative errno.
typedef long (*SpawnAction)(int descriptor, int to_parent);

#endif  // BACKTAB_LIBC_PROCESS_SPAWN_ACTIONS_H_
