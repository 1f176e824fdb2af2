#include "spawn_limit.h"

static __typeof(posix_spawn_file_actions_adddup2) Add;
#define posix_spawn_file_actions_adddup2 Add
#include <src/process/posix_spawn_file_actions_adddup2.c>  // NOLINT(bugprone-suspicious-include)
#undef posix_spawn_file_actions_adddup2

int posix_spawn_file_actions_adddup2(posix_spawn_file_actions_t *actions, int from, int to) {
  return IsBeyondLimit(from) || IsBeyondLimit(to) ? EBADF : Add(actions, from, to);
}
