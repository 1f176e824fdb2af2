#define _GNU_SOURCE

#include <unistd.h>

#include "syscall.h"

int execveat(int directory, const char *path, char *const arguments[], char *const environment[],
             int flags) {
  return syscall(SYS_execveat, directory, path, arguments, environment, flags);
}
