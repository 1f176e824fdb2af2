#include "spawn_limit.h"

static __typeof(posix_spawn_file_actions_addopen) Add;
#define posix_spawn_file_actions_addopen Add
#include <src/process/posix_spawn_file_actions_addopen.c>  // NOLINT(bugprone-suspicious-include)
#undef posix_spawn_file_actions_addopen

int posix_spawn_file_actions_addopen(posix_spawn_file_actions_t *actions, int descriptor,
                                     const char *path, int flags, mode_t mode) {
  return IsBeyondLimit(descriptor) ? EBADF : Add(actions, descriptor, path, flags, mode);
}
