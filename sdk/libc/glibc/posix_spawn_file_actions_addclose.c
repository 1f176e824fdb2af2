#include "spawn_limit.h"

static __typeof(posix_spawn_file_actions_addclose) Add;
#define posix_spawn_file_actions_addclose Add
#include <src/process/posix_spawn_file_actions_addclose.c>  // NOLINT(bugprone-suspicious-include)
#undef posix_spawn_file_actions_addclose

int posix_spawn_file_actions_addclose(posix_spawn_file_actions_t *actions, int descriptor) {
  return IsBeyondLimit(descriptor) ? EBADF : Add(actions, descriptor);
}
