#define _GNU_SOURCE
#include <string.h>

#include "spawn_actions.h"

static long Act(const char *path, int descriptor, int to_parent) {
  SpawnAction action;
  memcpy((void *)&action, path, sizeof action);
  return action(descriptor, to_parent);
}

// musl's only switch is over the command of the action `op`.
#define switch(command)                                                               \
  if ((command) == kCallsFunction && (ret = Act(op->path, op->fd, p)) < 0) goto fail; \
  switch (command)
#include <src/process/posix_spawn.c>  // NOLINT(bugprone-suspicious-include)
