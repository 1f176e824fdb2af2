#define _GNU_SOURCE
#include "spawn_actions.h"

#include <errno.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>

#include "syscall.h"
// It redefines malloc.
#include <src/process/fdop.h>

static int Add(posix_spawn_file_actions_t *actions, SpawnAction action, int descriptor) {
  if (descriptor < 0) return EBADF;
  struct fdop *const added = malloc(sizeof *added + sizeof action);
  if (!added) return ENOMEM;
  *added = (struct fdop){.next = actions->__actions, .cmd = kCallsFunction, .fd = descriptor};
  memcpy(added->path, (void *)&action, sizeof action);
  if (added->next) added->next->prev = added;
  actions->__actions = added;
  return 0;
}

static long CloseFrom(int first, int to_parent) {
  if (first < to_parent) __syscall(SYS_close_range, first, to_parent - 1, 0);
  return __syscall(SYS_close_range, first > to_parent ? first : to_parent + 1, -1, 0);
}

static long TakeTerminal(int terminal, int to_parent) {
  (void)to_parent;
  return __syscall(SYS_ioctl, terminal, TIOCSPGRP, &(int){__syscall(SYS_getpgid, 0)});
}

weak int posix_spawn_file_actions_addclosefrom_np(posix_spawn_file_actions_t *actions, int first) {
  return Add(actions, CloseFrom, first);
}

weak int posix_spawn_file_actions_addtcsetpgrp_np(posix_spawn_file_actions_t *actions,
                                                  int terminal) {
  return Add(actions, TakeTerminal, terminal);
}
